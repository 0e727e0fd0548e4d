// Package bundlefile reads and writes the file that evctl bundle makes. It is a zip archive:
//
//	options                       the validator's options, in JSON
//	manifest                      the versions and their resolved references, in JSON
//	REGISTRY/SUBJECT/VERSION.EXT  the text of each version
//	texts/SHA256                  each other text that a version refers to, once
//
// The first format has no manifest, and is a folder in the embedded layout.
package bundlefile

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/embedded"
)

const (
	optionsFile  = "options"
	manifestFile = "manifest"
	// upgradeNotice is an empty folder in each bundle that a reader of the first format would
	// misread. That reader cannot open a folder, and its error shows the name.
	upgradeNotice = "this bundle needs a newer version of the evctl library/"
)

// RemoteOnly is the registry name of a version that the remote registry has for a local
// subject or a listed topic, and that equals no local version. Only its id finds it, since its number may be
// that of another local version.
const RemoteOnly = "(remote)"

// DefaultRegistry is what a bundle and a schema_ref call a registry that has no name.
const DefaultRegistry = "events"

// A Bundle is the content of the file.
type Bundle struct {
	Options  []byte
	Versions []*evctl.Schema  // with their references, without registry ids
	Skipped  map[string]error // see embedded.Contents

	HasSubjectLists bool // a topic of the options names several subjects; only Write uses it
}

// Write returns the file of a bundle. newOptions says that the options have a key which
// readers of the first format would ignore.
func Write(b Bundle, newOptions bool) ([]byte, error) {
	files := map[string][]byte{optionsFile: b.Options}
	m, err := newManifest(b, files)
	if err != nil {
		return nil, err
	}
	if files[manifestFile], err = json.Marshal(m); err != nil {
		return nil, err
	}
	if newOptions || slices.ContainsFunc(b.Versions, needsManifest) {
		files[upgradeNotice] = nil
	}
	return pack(files)
}

// needsManifest reports whether the path and the text of a version do not say everything.
func needsManifest(v *evctl.Schema) bool {
	return v.Registry == RemoteOnly || len(v.Refs) > 0 || v.Message != "" || strings.Count(versionFile(v), "/") != 2
}

// Read reads a file in either format.
func Read(data []byte) (Bundle, error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return Bundle{}, err
	}
	files, err := unpack(archive)
	if err != nil {
		return Bundle{}, err
	}
	var b Bundle
	if text, ok := files[manifestFile]; ok {
		b, err = readManifest(text, files)
	} else {
		b, err = readFirstFormat(archive)
	}
	b.Options = files[optionsFile]
	return b, err
}

// readFirstFormat resolves the references of a bundle that does not store them.
func readFirstFormat(archive fs.FS) (Bundle, error) {
	contents, err := embedded.Read(archive)
	if err != nil {
		return Bundle{}, err
	}
	for _, v := range contents.Unpinned {
		// This format lacks subject.yaml, which may pin a later version of an Avro type.
		// A schema that does not compile is better than one with the wrong type.
		if v.Format == evctl.Avro {
			v.Refs = nil
		}
	}
	return Bundle{Versions: contents.Versions, Skipped: contents.Broken}, nil
}
