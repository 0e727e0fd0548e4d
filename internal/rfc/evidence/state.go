package evidence

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/git"
)

// A Tree is the files of a repository, without those that git ignores.
type Tree struct {
	fs.FS
	Root string // the folder in which git knows their history; empty if there is none

	tracked func() git.Tracked // nil if git does not tell
	own     bool               // a walk takes only what the service has or names
}

// TreeOf returns the tree of files whose repository is in the folder root, which may be empty.
func TreeOf(ctx context.Context, root string, files fs.FS) Tree {
	if commit, ok := files.(git.Files); ok {
		return Tree{FS: files, Root: root, tracked: sync.OnceValue(func() git.Tracked { return commit.Tracked(".") })}
	}
	if root == "" {
		return Tree{FS: files}
	}
	return Tree{FS: git.WithoutIgnored(ctx, root, files), Root: root, tracked: sync.OnceValue(func() git.Tracked { return git.TrackedIn(ctx, root) })}
}

// A State identifies a service's code, configuration, dependencies, contract and API: a digest for
// each entry of its folder and each part outside, by its path from that folder. It is the same
// in a work tree, a commit and any clone.
//
// A change of these parts ends a pass, and can also correct a failure:
//
//   - the contract's folder, the nearest build around it, and the files that the contract names;
//   - what their manifests name by a relative path, and the workspace modules that they name;
//   - what their Dockerfile copies by name, and the folders that their tsconfig files name.
//
// A change of these parts ends a pass, but corrects no failure:
//
//   - the files of each folder further up, such as a shared lock file, with gradle, buildSrc,
//     build-logic, .mvn and the folders that a tsconfig file there names;
//   - the context of "COPY . .", if the Dockerfile shows that the context is wider than its folder;
//   - files and folders with the name of the build's folder, and configuration files with that name
//     as a word, such as deploy/values-orders.yaml.
//
// Modules and names are searched down to five folders below the root. A submodule counts by its
// commit. Ignored files, untracked binaries, other services, tests, documents, logs, reports and
// the settings of evctl, git and editors are left out.
type State map[string]string

// Changes returns the sorted paths in which two states differ.
func (s State) Changes(other State) []string {
	all := slices.AppendSeq(slices.Collect(maps.Keys(s)), maps.Keys(other))
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(name string) bool { return s[name] == other[name] })
}

// State reads the service in a folder. Its files are those of the folder, the parts
// around it, and the inputs, which are relative to the folder. Other services' folders are left out.
func (t Tree) State(folder string, inputs []string) (State, error) {
	w, err := t.walk(folder, inputs)
	return w.state(), err
}

// A walk collects the files of one service.
type walk struct {
	Tree
	git       git.Tracked
	folder    string
	digests   map[string]string    // by file
	modified  map[string]time.Time // by file; zero in a commit
	visited   map[string]bool      // folders
	inputs    []string             // those that added a file
	manifests [][]byte             // texts of those in visited folders

	output, upward *regexp.Regexp
}

func (t Tree) walk(folder string, inputs []string) (*walk, error) {
	w := &walk{Tree: t, folder: folder, digests: map[string]string{}, modified: map[string]time.Time{}, visited: map[string]bool{},
		upward: regexp.MustCompile(`(\.\.[/\\])*\.\.([/\\][\w.-]+)*`)}
	if t.tracked != nil {
		w.git = t.tracked()
	}
	err := w.addFolder(folder, true)
	err = cmp.Or(err, w.addAround())
	for _, name := range inputs {
		before := len(w.digests)
		if err = cmp.Or(err, w.add(path.Join(folder, name))); len(w.digests) > before {
			w.inputs = append(w.inputs, name)
		}
	}
	return w, err
}

// add takes a file or folder that something names, if the repository has it.
func (w *walk) add(name string) error {
	if w.digests[name] != "" || w.visited[name] || w.addSubmodule(name) {
		return nil
	}
	switch e := w.listed(name); {
	case len(w.submodulesIn(name)) > 0:
		return w.addFolder(name, true)
	case e == nil:
	case e.IsDir():
		return w.addFolder(name, true)
	case !isAside(name, false, false):
		return w.addFile(name, e)
	}
	return nil
}

// listed returns a file's entry, or nil. An ignored file can be opened, but no listing leads to it.
func (w *walk) listed(name string) fs.DirEntry {
	dir := path.Dir(name)
	if !fs.ValidPath(name) || dir != "." && w.listed(dir) == nil {
		return nil
	}
	entries, _ := fs.ReadDir(w.FS, dir)
	if i := slices.IndexFunc(entries, func(e fs.DirEntry) bool { return e.Name() == path.Base(name) }); i >= 0 {
		return entries[i]
	}
	return nil
}

func (w *walk) addFolder(dir string, named bool) error {
	if w.visited[dir] || w.addSubmodule(dir) {
		return nil
	}
	entries, err := fs.ReadDir(w.FS, dir)
	submodules := w.submodulesIn(dir)
	if len(submodules) > 0 && errors.Is(err, fs.ErrNotExist) { // a commit lists no folder that holds only submodules
		err = nil
	}
	has := func(is func(string) bool) bool {
		return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return is(e.Name()) })
	}
	if err != nil || !named && has(func(base string) bool { return w.isForeign(dir, base) }) {
		return err
	}
	w.visited[dir] = true
	top := dir == w.folder || has(isManifest)
	for _, e := range entries {
		switch name := path.Join(dir, e.Name()); {
		case isAside(name, e.IsDir(), top):
		case e.IsDir():
			err = cmp.Or(err, w.addFolder(name, false))
		default:
			err = cmp.Or(err, w.addFile(name, e))
		}
	}
	for _, submodule := range submodules {
		first, _, _ := strings.Cut(Relative(dir, submodule), "/")
		if name := path.Join(dir, first); !isAside(name, true, top) {
			err = cmp.Or(err, w.addFolder(name, false))
		}
	}
	return err
}

// isForeign reports whether an entry marks its folder as another service, or as a checkout, whose files a commit lacks.
func (w *walk) isForeign(dir, base string) bool {
	return base == ".git" || base == "pyvenv.cfg" || base == "contract.yaml" && !below(dir, w.folder) && !below(w.folder, dir)
}

// addSubmodule takes the commit of the submodule that holds a path, if one does. A clone may lack its files.
func (w *walk) addSubmodule(name string) bool {
	for submodule, commit := range w.git.Submodules {
		if below(name, submodule) {
			w.digests[submodule] = commit
			return true
		}
	}
	return false
}

func (w *walk) submodulesIn(dir string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(w.git.Submodules)), func(name string) bool { return !below(name, dir) })
}

func (w *walk) addFile(name string, e fs.DirEntry) (err error) {
	var text []byte
	switch {
	case w.digests[name] != "":
		return nil
	case e.Type() == fs.ModeSymlink:
		target, _ := fs.ReadLink(w.FS, name) // a tree that cannot tell has another state
		w.digests[name] = short([]byte(target))
		return w.add(path.Join(path.Dir(name), target))
	case !e.Type().IsRegular():
		return nil
	}
	if text, err = fs.ReadFile(w.FS, name); err != nil {
		return err
	}
	if text = normalised(text); w.isOutput(name, text) {
		return nil
	}
	w.digests[name] = short(text)
	if info, err := e.Info(); err == nil {
		w.modified[name] = info.ModTime()
	}
	if matches(e.Name(), "Dockerfile* *.Dockerfile Containerfile") && w.visited[path.Dir(name)] {
		return w.addCopied(name, text)
	}
	if matches(e.Name(), "tsconfig*.json jsconfig.json") {
		return w.addMapped(name, text)
	}
	if !isManifest(e.Name()) {
		return nil
	}
	if w.visited[path.Dir(name)] { // the manifest of a workspace names every module
		w.manifests = append(w.manifests, text)
	}
	for _, named := range w.upward.FindAll(text, -1) {
		to := path.Join(path.Dir(name), strings.ReplaceAll(string(named), `\`, "/"))
		if isManifest(path.Base(to)) {
			to = path.Dir(to)
		}
		if !below(name, to) { // a parent's manifest counts already; two dots are often no path
			err = cmp.Or(err, w.add(to))
		}
	}
	return err
}

func (w *walk) state() State {
	lists := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(w.digests)) {
		relative := Relative(w.folder, name)
		part := relative
		if up := len(relative) - len(strings.TrimLeft(relative, "./")); strings.Contains(relative[up:], "/") {
			part = relative[:up+strings.IndexByte(relative[up:], '/')]
		}
		lists[part] = fmt.Appendf(lists[part], "%s\x00%s\n", relative, w.digests[name])
	}
	state := State{}
	for part, list := range lists {
		state[part] = short(list)
	}
	return state
}

// Relative returns the path of a file from a folder; both are relative to the same root.
func Relative(folder, name string) string {
	relative, _ := filepath.Rel(folder, name)
	return filepath.ToSlash(relative)
}

func below(name, dir string) bool { return dir == "." || strings.HasPrefix(name+"/", dir+"/") }

func short(text []byte) string { return fmt.Sprintf("%.12x", sha256.Sum256(text)) }
