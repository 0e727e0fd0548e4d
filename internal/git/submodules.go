package git

import (
	"io/fs"
	"slices"
	"strings"
)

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

func (e *emptied) hides(name string) bool {
	return slices.ContainsFunc(e.folders, func(folder string) bool { return strings.HasPrefix(name, folder+"/") })
}

// source returns the file system to ask for a name: an empty one if the name is hidden.
func (e *emptied) source(name string) fs.FS {
	if e.hides(name) {
		return noFiles{}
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

type noFiles struct{}

func (noFiles) Open(name string) (fs.File, error) {
	return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
}
