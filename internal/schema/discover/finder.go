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
	SearchMain bool // no folder of the main sources is one of tests

	fsys     fs.FS
	searched map[string]bool // folders whose OpenAPI documents were followed
	apiParts map[string]bool // those documents, and the files that they refer to
	unread   []string        // of apiParts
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
	place := file
	if f.SearchMain {
		place = AboveMain(file)
	}
	if isFixture(place) || OwnName(file) != "" {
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

// isAPIPart searches the nearest folders first, and stops once it finds the file.
func (f *Finder) isAPIPart(file string) bool {
	for folder := file; !f.apiParts[file]; {
		if len(f.unread) > 0 {
			part := f.unread[0]
			f.unread = f.unread[1:]
			f.follow(part)
		} else if folder == "." {
			return false
		} else if folder = path.Dir(folder); !f.searched[folder] {
			f.search(folder)
		}
	}
	return true
}

// search adds the documents of HTTP APIs in a folder.
func (f *Finder) search(folder string) {
	f.searched[folder] = true
	entries, _ := fs.ReadDir(f.fsys, folder)
	for _, entry := range entries {
		if doc := path.Join(folder, entry.Name()); Stem(doc) != doc && SchemaEnding(doc) == "" && !f.apiParts[doc] && isHTTPAPI(doc, Read(f.fsys, doc)) {
			f.add(doc)
		}
	}
}

func isHTTPAPI(file string, raw []byte) bool {
	return (bytes.Contains(raw, []byte("openapi")) || bytes.Contains(raw, []byte("swagger"))) && kindOf(file, raw) == httpAPI
}

func (f *Finder) add(part string) {
	if !f.apiParts[part] {
		f.apiParts[part], f.unread = true, append(f.unread, part)
	}
}

// follow adds the files that a part of an API refers to.
func (f *Finder) follow(part string) {
	text, _ := textenc.ToUTF8(Read(f.fsys, part))
	for _, rest := range bytes.Split(text, []byte("$ref"))[1:] {
		rest = bytes.TrimLeft(rest, "\"': \t\r\n>-")
		if end := bytes.IndexAny(rest, "\"'#,} \t\r\n"); end >= 0 {
			rest = rest[:end]
		}
		if target := path.Join(path.Dir(part), string(rest)); Stem(target) != target {
			f.add(target)
		}
	}
}
