// Package discover tells which files of a repository are schemas, from their names
// and contents. The default configuration, evctl init and the gate's coverage all
// use it, so they agree. It parses no more than that needs, and knows no git.
//
// These files are recognised by their content alone:
//
//   - JSON Schema without $schema has type with enum, or has schemas under a top-level properties,
//     $defs, definitions, items, oneOf, anyOf or allOf.
//   - JSON Schema with a custom $schema has the type object, and schemas under properties.
//   - Avro in a .json file is a protocol, a named type, or a union, array or map of a named type.
//   - An AsyncAPI document has asyncapi with a version. A message has a payload that is a schema.
//   - An EventBridge schema is OpenAPI with x-amazon-events extensions, or with EventBridge's names
//     and no paths.
package discover

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// Result is what a folder holds, outside foreign folders. Paths are in walk order.
type Result struct {
	Schemas  []string // regular files for which IsCandidate holds
	Numbered []string // other JSON and YAML files that are named like a version
	Others   []string // the remaining JSON, YAML and .schema files; a [Finder] tells what they hold
	GoModule bool
}

// Scan searches all folders of fsys. A folder that cannot be read is skipped.
func Scan(fsys fs.FS) (Result, error) { return scan(fsys, false) }

// ScanWithMain is [Scan], and also searches the folders for which [IsMainPackage] holds.
func ScanWithMain(fsys fs.FS) (Result, error) { return scan(fsys, true) }

func scan(fsys fs.FS, searchMain bool) (Result, error) {
	var r Result
	err := fs.WalkDir(fsys, ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission):
		case err != nil:
			return err
		case d.IsDir() && searchMain && IsMainPackage(file):
		case d.IsDir() && file != "." && isForeign(d.Name()):
			return fs.SkipDir
		case !d.Type().IsRegular():
		case d.Name() == "go.mod":
			r.GoModule = true
		case IsCandidate(fsys, file):
			r.Schemas = append(r.Schemas, file)
		case Stem(file) != file && NamesVersion(file):
			r.Numbered = append(r.Numbered, file)
		case Stem(file) != file || hasOpenEnding(file):
			r.Others = append(r.Others, file)
		}
		return nil
	})
	return r, err
}

// NamesVersion reports whether a file's name, without a schema ending, is a version.
func NamesVersion(file string) bool {
	_, ok := ParseVersion(Stem(path.Base(file)))
	return ok
}

// IsCandidate reports whether a file is a schema without any configuration: by its
// ending, or because its $schema is a meta-schema. A file without an ending that is
// named like a version may also be Avro or Protobuf.
func IsCandidate(fsys fs.FS, file string) bool {
	declared, _ := isDeclared(fsys, file)
	return declared
}

// isDeclared is IsCandidate, and also returns the contents if it had to read them.
func isDeclared(fsys fs.FS, file string) (declared bool, raw []byte) {
	if SchemaEnding(file) != "" {
		return true, nil
	}
	if isLockFile(file) {
		return false, nil
	}
	_, known := schemafile.FormatOf(file)
	version := !known && NamesVersion(file)
	if !known && !version && (IsDocumentation(file) || path.Ext(file) != "" && !hasOpenEnding(file)) {
		return false, nil
	}
	raw = Read(fsys, file)
	if declared = schemafile.DeclaresJSONSchema(file, raw); declared || !version {
		return declared, raw
	}
	format, _, err := schemafile.Decode(file, raw)
	return err == nil && format != evctl.JSON, raw
}

// isLockFile reports whether a package manager wrote a file, which is then too long to read for nothing.
func isLockFile(file string) bool {
	return slices.Contains([]string{"package-lock.json", "npm-shrinkwrap.json", "pnpm-lock.yaml", "packages.lock.json"}, path.Base(file))
}

// Read returns a file's contents, or nil if it cannot be read or is too large for a schema.
func Read(fsys fs.FS, file string) []byte {
	f, err := fsys.Open(file)
	if err != nil {
		return nil
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || info.IsDir() || info.Size() > jsondoc.MaxBytes {
		return nil
	}
	raw := make([]byte, info.Size())
	if _, err := io.ReadFull(f, raw); err != nil {
		return nil
	}
	return raw
}

// ReadText is [Read] with LF line endings, for comparing a work tree with a commit.
func ReadText(fsys fs.FS, file string) []byte { return textenc.ToLF(Read(fsys, file)) }

// Content classifies what a file holds.
type Content int

// The kinds of content.
const (
	Schema    Content = iota
	Other             // a document of another kind, such as sample data
	Malformed         // a syntax error
)

// ContentOf classifies a file. Protobuf is not parsed.
func ContentOf(fsys fs.FS, file string) Content {
	format, text, err := schemafile.Decode(file, Read(fsys, file))
	if err == nil && format != evctl.Protobuf {
		_, err = jsondoc.Parse(file, text)
	}
	switch {
	case err != nil:
		return Malformed
	case format != evctl.JSON:
		return Schema
	}
	_, other := jsonschema.NotASchema(&evctl.Schema{Format: format, File: file, Text: text})
	if other || !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		return Other
	}
	return Schema
}

// Folders returns the distinct folders of the files, sorted.
func Folders(files []string) []string {
	folders := make([]string, len(files))
	for i, file := range files {
		folders[i] = path.Dir(file)
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

// CommonFolder returns the deepest folder that holds all of the files.
func CommonFolder(paths []string) string {
	folder := path.Dir(paths[0])
	for _, other := range paths {
		for folder != "." && !strings.HasPrefix(other, folder+"/") {
			folder = path.Dir(folder)
		}
	}
	return folder
}

// FoldersAbove returns the folders of the files and all those above them, sorted.
func FoldersAbove(files []string) []string {
	seen := map[string]bool{}
	for _, file := range files {
		for folder := path.Dir(file); !seen[folder]; folder = path.Dir(folder) {
			seen[folder] = true
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

// IsSource reports whether a file is the current file from which jsonschema-tools generates
// the versions beside it. The tool merges allOf and adds bounds, so the file is no schema of events.
func IsSource(fsys fs.FS, file string) bool {
	return Stem(path.Base(file)) == "current" && slices.ContainsFunc(FoldersAbove([]string{file}), func(folder string) bool {
		_, err := fs.Stat(fsys, path.Join(folder, ".jsonschema-tools.yaml"))
		return err == nil
	})
}

// LinkTarget follows a chain of symbolic links at a path, and returns where it ends.
// ok is false if the path is no link, or the chain loops or leaves fsys.
func LinkTarget(fsys fs.FS, link string) (target string, ok bool) {
	const maxLinks = 8
	target = link
	for range maxLinks {
		next, err := fs.ReadLink(fsys, target)
		if err != nil {
			return target, target != link
		}
		if target = path.Join(path.Dir(target), next); path.IsAbs(next) || !fs.ValidPath(target) {
			break
		}
	}
	return "", false
}
