package discover

import (
	"bytes"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/textenc"
)

// A Finder tells the kinds of a repository's files, from their contents and their
// places. It is not safe for concurrent use.
type Finder struct {
	fsys     fs.FS
	searched map[string]bool // folders whose OpenAPI documents were followed
	apiParts map[string]bool // those documents, and the files that they refer to
}

// NewFinder returns a Finder for the files of fsys.
func NewFinder(fsys fs.FS) *Finder {
	return &Finder{fsys: fsys, searched: map[string]bool{}, apiParts: map[string]bool{}}
}

// Kind returns the kind of a file. A file that is not Declared is None in a folder of
// tests, and as a part of an HTTP API's document in a folder above it.
func (f *Finder) Kind(file string) Kind {
	declared, raw := isDeclared(f.fsys, file)
	if declared {
		return Declared
	}
	if isFixture(file) || OwnName(file) != "" {
		return None
	}
	kind := KindOf(file, raw)
	if kind == JSONSchema && f.isAPIPart(file) {
		return None
	}
	return kind
}

func isFixture(file string) bool {
	return slices.ContainsFunc(strings.Split(strings.ToLower(path.Dir(file)), "/"), func(folder string) bool {
		return slices.Contains([]string{"test", "tests", "fixture", "fixtures", "testfixtures", "test-fixtures", "mocks", "snapshots"}, strings.Trim(folder, "_"))
	})
}

func (f *Finder) isAPIPart(file string) bool {
	for _, folder := range FoldersAbove([]string{file}) {
		if f.searched[folder] {
			continue
		}
		f.searched[folder] = true
		entries, _ := fs.ReadDir(f.fsys, folder)
		for _, entry := range entries {
			if doc := path.Join(folder, entry.Name()); Stem(doc) != doc && SchemaEnding(doc) == "" && isHTTPAPI(doc, Read(f.fsys, doc)) {
				f.follow(doc)
			}
		}
	}
	return f.apiParts[file]
}

func isHTTPAPI(file string, raw []byte) bool {
	return (bytes.Contains(raw, []byte("openapi")) || bytes.Contains(raw, []byte("swagger"))) && kindOf(file, raw) == httpAPI
}

// follow adds a file to the parts of an API, with all that it refers to.
func (f *Finder) follow(file string) {
	if f.apiParts[file] {
		return
	}
	f.apiParts[file] = true
	text, _ := textenc.ToUTF8(Read(f.fsys, file))
	for _, rest := range bytes.Split(text, []byte("$ref"))[1:] {
		rest = bytes.TrimLeft(rest, "\"': \t\r\n>-")
		if end := bytes.IndexAny(rest, "\"'#,} \t\r\n"); end >= 0 {
			rest = rest[:end]
		}
		if target := path.Join(path.Dir(file), string(rest)); Stem(target) != target {
			f.follow(target)
		}
	}
}
