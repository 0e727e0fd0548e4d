package stricter

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// removesService reports whether a change that deletes a contract removes the service too: all
// its Go code or, unless the change only adds or edits code, all the inputs that the contract names.
func removesService(c *change.Change, h heldContract) bool {
	moved := movedInputs(c, h)
	folder := path.Dir(h.was.File)
	for folder != "." && !change.HasCode(c.Base.Files, folder) {
		folder = path.Dir(folder)
	}
	var edits, deletes bool
	moves := c.Moves
	for file := range c.Paths {
		if change.IsCode(file) && change.IsBelow(file, folder) {
			edits, deletes = true, deletes || moves[file] == "" && !c.Keeps(file)
		}
	}
	if deletes && !change.HasCode(c.Head.Files, cmp.Or(moved[folder], folder)) {
		return true
	}
	left := slices.ContainsFunc(h.inputs, func(input string) bool { return moved[input] != "" || c.Keeps(input) })
	return !left && (deletes || !edits)
}

// movedInputs returns the new paths of a contract's inputs that the change moves, and that of
// the contract's folder if the code has left it.
func movedInputs(c *change.Change, h heldContract) map[string]string {
	moves, moved := c.Moves, map[string]string{}
	folder := path.Dir(h.was.File)
	for _, from := range slices.Sorted(maps.Keys(moves)) {
		// A folder has moved if one of its files has, and keeps its path inside the folder.
		for _, input := range append(slices.Clip(h.inputs), folder) {
			if !change.IsBelow(from, input) || moved[input] != "" {
				continue
			}
			codeLeft := input == folder && change.IsCode(from) && !change.HasCode(c.Head.Files, folder)
			gone := codeLeft || !c.Keeps(input)
			if to, ok := strings.CutSuffix("./"+moves[from], from[len(input):]); ok && gone {
				moved[input] = path.Clean(to)
			}
		}
	}
	for _, name := range h.was.Spec.APIs() {
		if api := path.Join(folder, name); slices.Contains(h.inputs, api) && moved[api] == "" && !c.Keeps(api) {
			if to := rewrittenAPI(c, api); to != "" {
				moved[api] = to
			}
		}
	}
	return moved
}

// rewrittenAPI returns an added file that has most of the paths of a deleted OpenAPI
// document, or "". Git sees no rename if the file is untracked or reformatted.
func rewrittenAPI(c *change.Change, deleted string) string {
	was := apiPaths(c.Base.Files, deleted)
	for _, e := range c.Edits {
		if e.Kind != git.Added || !slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(path.Ext(e.Path))) {
			continue
		}
		shared := slices.DeleteFunc(apiPaths(c.Head.Files, e.Path), func(p string) bool { return !slices.Contains(was, p) })
		if 2*len(shared) > len(was) {
			return e.Path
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
