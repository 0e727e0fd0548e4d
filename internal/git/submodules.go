package git

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
)

// Mount makes trees list the files of the submodules that are checked out in some folders.
// A submodule is found by its commit, so also at a former path. Other folders are ignored.
func Mount(folders []string) Option {
	return func(r *Repo) {
		for _, folder := range folders {
			if dir, err := r.line(r.ctx, "rev-parse", "--resolve-git-dir", filepath.Join(r.root, folder, ".git")); err == nil {
				r.mounts += filepath.Join(dir, "objects") + string(filepath.ListSeparator)
				r.env = append(r.env, "GIT_ALTERNATE_OBJECT_DIRECTORIES="+r.mounts)
			}
		}
	}
}

// Mounted returns the submodules whose files a tree lists.
func Mounted(files fs.FS) []string {
	if tree, ok := files.(Files); ok {
		return tree.mounted
	}
	return nil
}

// HideSubmodules makes [Visible] and [Files.WorkTree] show some submodules as not
// checked out. Call it before the repository is used concurrently.
func HideSubmodules(r *Repo, folders []string) { r.hiddenSubmodules = folders }

// HidesSubmodules reports whether any submodule is hidden. The repository may be nil.
func HidesSubmodules(r *Repo) bool { return r != nil && len(r.hiddenSubmodules) > 0 }

// Visible returns files without the contents of the hidden submodules. The repository may be nil.
func Visible(r *Repo, files fs.FS) fs.FS {
	if _, isTree := files.(Files); isTree || !HidesSubmodules(r) {
		return files
	}
	return &emptied{files, r.hiddenSubmodules}
}

// emptied is a file system in which some folders are empty.
type emptied struct {
	files   fs.FS
	folders []string
}

func isInside(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(name, folder+"/") })
}

// source returns the file system to ask for a name: an empty one if the name is hidden.
func (e *emptied) source(name string) fs.FS {
	if isInside(name, e.folders) {
		return Files{&Tree{}}
	}
	return e.files
}

func (e *emptied) Open(name string) (fs.File, error) { return e.source(name).Open(name) }

func (e *emptied) ReadDir(name string) ([]fs.DirEntry, error) {
	if slices.Contains(e.folders, name) {
		return nil, nil
	}
	return fs.ReadDir(e.source(name), name)
}

func (e *emptied) ReadLink(name string) (string, error) { return fs.ReadLink(e.source(name), name) }

func (e *emptied) Lstat(name string) (fs.FileInfo, error) { return fs.Lstat(e.source(name), name) }
