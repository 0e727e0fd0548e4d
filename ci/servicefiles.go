package ci

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// removesService reports whether a change that deletes a contract removes the service too: all
// its Go code or, unless the change only adds or edits code, all the inputs that the contract names.
func (s *scope) removesService(h heldContract) bool {
	moved := s.movedInputs(h)
	folder := path.Dir(h.was.File)
	for folder != "." && !hasCode(s.published, folder) {
		folder = path.Dir(folder)
	}
	var edits, deletes bool
	moves := s.moves()
	for file := range s.changed {
		if isCode(file) && (folder == "." || isBelow(file, folder)) {
			edits, deletes = true, deletes || moves[file] == "" && !s.keeps(file)
		}
	}
	if deletes && !hasCode(s.current, cmp.Or(moved[folder], folder)) {
		return true
	}
	left := slices.ContainsFunc(h.inputs, func(input string) bool { return moved[input] != "" || s.keeps(input) })
	return !left && (deletes || !edits)
}

// movedInputs returns the new paths of a contract's inputs that the change moves, and that of
// the contract's folder if the code has left it.
func (s *scope) movedInputs(h heldContract) map[string]string {
	moves, moved := s.moves(), map[string]string{}
	folder := path.Dir(h.was.File)
	for _, from := range slices.Sorted(maps.Keys(moves)) {
		// A folder has moved if one of its files has, and keeps its path inside the folder.
		for _, input := range append(slices.Clip(h.inputs), folder) {
			if !isBelow(from, input) || moved[input] != "" {
				continue
			}
			gone := !s.keeps(input) || input == folder && isCode(from) && !hasCode(s.current, folder)
			if to, ok := strings.CutSuffix("./"+moves[from], from[len(input):]); ok && gone {
				moved[input] = path.Clean(to)
			}
		}
	}
	for _, name := range h.was.Spec.APIs() {
		if api := path.Join(folder, name); slices.Contains(h.inputs, api) && moved[api] == "" && !s.keeps(api) {
			if to := s.rewrittenAPI(api); to != "" {
				moved[api] = to
			}
		}
	}
	return moved
}

// rewrittenAPI returns an added file that has most of the paths of a deleted OpenAPI
// document, or "". Git sees no rename if the file is untracked or reformatted.
func (s *scope) rewrittenAPI(deleted string) string {
	was := apiPaths(s.published, deleted)
	for _, c := range s.changes {
		if c.Kind != git.Added || !slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(path.Ext(c.Path))) {
			continue
		}
		shared := slices.DeleteFunc(apiPaths(s.current, c.Path), func(p string) bool { return !slices.Contains(was, p) })
		if 2*len(shared) > len(was) {
			return c.Path
		}
	}
	return ""
}

func apiPaths(files fs.FS, file string) (paths []string) {
	doc, err := yamldoc.ParseLarge(file, discover.Read(files, file))
	if err != nil {
		return nil
	}
	for _, entry := range doc.Root().Get("paths").Entries() {
		paths = append(paths, entry.Key)
	}
	return paths
}

func isCode(file string) bool { return path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go") }

// hasCode reports whether there is Go code, tests apart, below a folder.
func hasCode(files fs.FS, folder string) bool { return hasFile(files, folder, isCode) }

// keeps reports whether the change leaves a file, or any file below a folder.
func (s *scope) keeps(name string) bool {
	return hasFile(s.current, name, func(string) bool { return true })
}

func hasFile(files fs.FS, root string, matches func(file string) bool) (found bool) {
	_ = fs.WalkDir(files, root, func(file string, d fs.DirEntry, err error) error {
		if found = err == nil && !d.IsDir() && matches(file); found {
			return fs.SkipAll
		}
		return nil // a folder that cannot be read holds nothing
	})
	return found
}
