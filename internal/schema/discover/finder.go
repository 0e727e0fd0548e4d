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
	Root string // the project's folder, whose own path says nothing about tests

	fsys     fs.FS
	searched map[string]bool     // folders whose OpenAPI documents were followed
	apiParts map[string][]string // each part, then the files through which a document refers to the part
	unread   []string            // of apiParts
}

// NewFinder returns a Finder for the files of fsys.
func NewFinder(fsys fs.FS) *Finder {
	return &Finder{fsys: fsys, searched: map[string]bool{}, apiParts: map[string][]string{}}
}

// Kind returns the kind of a file. A file that stands aside is None, unless it is Declared.
func (f *Finder) Kind(file string) Kind {
	if kind, isAside := f.Inspect(file); !isAside || kind == Declared {
		return kind
	}
	return None
}

// Inspect returns what a file holds, and whether the file stands aside: in a folder of tests or, unless it is
// Declared, among snapshots or as a part of an HTTP API's document in a folder above it.
func (f *Finder) Inspect(file string) (kind Kind, isAside bool) {
	if declared, raw := isDeclared(f.fsys, file); declared {
		kind = Declared
	} else if kind = KindOf(file, raw); kind == None || OwnName(file) != "" {
		return None, false
	}
	place := strings.TrimPrefix(file, f.Root+"/")
	isSnapshot := strings.Contains(strings.ReplaceAll("/"+strings.ToLower(AboveMain(place)), "_", ""), "/snapshots/")
	return kind, TestFolder(place) != "" || kind != Declared && isSnapshot || kind == JSONSchema && f.isAPIPart(file)
}

// PastSearch returns a function that tells whether a schema was a subject at a commit. A folder of tests
// has subjects only if it had a Declared schema at the adoption: the team has chosen not to exclude it.
// The chain is the file and its referrers: only an edit of one of these can make the file a subject.
func PastSearch(root, adoption string, open func(commit string) (fs.FS, error)) func(commit, file string) (wasSubject bool, chain []string) {
	finders := map[string]*Finder{}
	return func(commit, file string) (bool, []string) {
		tests := TestFolder(strings.TrimPrefix(file, root+"/"))
		if tests != "" {
			commit = adoption
		}
		if finders[commit] == nil {
			files, err := open(commit)
			if err != nil {
				return false, nil
			}
			finders[commit] = NewFinder(files)
			finders[commit].Root = root
		}
		then := finders[commit]
		if tests != "" {
			entries, _ := fs.ReadDir(then.fsys, path.Dir(file))
			return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return IsCandidate(then.fsys, path.Join(path.Dir(file), e.Name())) }), nil
		}
		if _, err := fs.Stat(then.fsys, file); err == nil && then.Kind(file) != None {
			return true, nil
		} else if err == nil && then.apiParts[file] != nil {
			return false, then.apiParts[file]
		}
		return false, []string{file}
	}
}

// isAPIPart searches the nearest folders first, and stops once it finds the file.
func (f *Finder) isAPIPart(file string) bool {
	for folder := file; f.apiParts[file] == nil; {
		if len(f.unread) > 0 {
			part := f.unread[0]
			f.unread = f.unread[1:]
			for _, target := range Referenced(part, Read(f.fsys, part)) {
				f.add(target, f.apiParts[part])
			}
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
		if doc := path.Join(folder, entry.Name()); Stem(doc) != doc && SchemaEnding(doc) == "" && f.apiParts[doc] == nil && isHTTPAPI(doc, Read(f.fsys, doc)) {
			f.add(doc, nil)
		}
	}
}

func isHTTPAPI(file string, raw []byte) bool {
	return (bytes.Contains(raw, []byte("openapi")) || bytes.Contains(raw, []byte("swagger"))) && kindOf(file, raw) == httpAPI
}

func (f *Finder) add(part string, referrers []string) {
	if f.apiParts[part] == nil {
		f.apiParts[part], f.unread = append([]string{part}, referrers...), append(f.unread, part)
	}
}

// Referenced returns the files that a part of an API refers to.
func Referenced(part string, raw []byte) (files []string) {
	text, _ := textenc.ToUTF8(raw)
	for _, rest := range bytes.Split(text, []byte("$ref"))[1:] {
		rest = bytes.TrimLeft(rest, "\"': \t\r\n>-")
		if end := bytes.IndexAny(rest, "\"'#,} \t\r\n"); end >= 0 {
			rest = rest[:end]
		}
		if target := path.Join(path.Dir(part), string(rest)); Stem(target) != target {
			files = append(files, target)
		}
	}
	return files
}
