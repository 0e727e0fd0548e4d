package protobuf

import (
	"bytes"
	"embed"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	protos "github.com/evctl/evctl/third_party/protobuf"
)

// builtin declares the names and numbers of further files that registries have built in.
//
//go:embed builtin
var builtin embed.FS

// Resolves reports whether schemas may import a path without bringing the file along.
func Resolves(path string) bool {
	return standardFile(path) != nil || bundled(path) != nil
}

// Bundled reports whether a path resolves, and always means the file that comes with evctl.
// That excludes the files of AWS Glue: a team may have its own metadata/metadata.proto.
func Bundled(path string) bool {
	return (strings.HasPrefix(path, "google/") || strings.HasPrefix(path, "confluent/")) && Resolves(path)
}

// bundled returns a bundled text, or nil. Files of google/protobuf come
// compiled.
func bundled(path string) *evctl.Schema {
	if name, ok := strings.CutPrefix(path, "confluent/type/"); ok { // as servers call it
		path = "confluent/types/" + name
	}
	if !strings.HasSuffix(path, ".proto") {
		return nil
	}
	text, err := protos.Files.ReadFile(path)
	if err != nil {
		if text, err = builtin.ReadFile("builtin/" + path); err != nil {
			return nil
		}
	}
	return &evctl.Schema{Format: evctl.Protobuf, File: path, Text: text}
}

const confluentOptions = "confluent/meta.proto"

// needsConfluentOptions reports whether a schema uses Confluent's options without a file that
// declares them, as Kafka Connect's converter does.
func needsConfluentOptions(s *evctl.Schema, imports []string) bool {
	used := bytes.Contains(s.Text, []byte("(confluent.")) || bytes.Contains(s.Text, []byte("(.confluent."))
	if !used || slices.Contains(imports, confluentOptions) || Package(s.Text) == "confluent" {
		return false
	}
	for path, ref := range s.Refs {
		if path != confluentOptions && Package(ref.Text) == "confluent" {
			return false
		}
	}
	return true
}
