// Package confined reads the files of a repository from the disk: use [Dir]. Whoever can
// commit chooses where a symbolic link leads, so no link is followed out of the repository,
// or into .git, where a CI job keeps its token.
package confined

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
)

// A Dir is the file system of a folder. Its links may lead anywhere in the git repository
// that holds the folder; without a repository, anywhere in the folder. The path of the folder
// itself is trusted. A Dir keeps nothing open between calls.
type Dir string

// Open opens a file or folder.
func (d Dir) Open(name string) (fs.File, error) { return at(d, "open", name, "", fs.FS.Open) }

// Stat describes a file, or the target of a link.
func (d Dir) Stat(name string) (fs.FileInfo, error) { return at(d, "stat", name, "", fs.Stat) }

// Lstat describes a file or a link.
func (d Dir) Lstat(name string) (fs.FileInfo, error) {
	return at(d, "lstat", name, path.Base(name), fs.Lstat)
}

// ReadLink returns the target of a link, as it is written.
func (d Dir) ReadLink(name string) (string, error) {
	return at(d, "readlink", name, path.Base(name), fs.ReadLink)
}

// at runs an operation in an [os.Root], which also stops a link that appears meanwhile.
// Unfollowed is empty, or the last element of the name if a link there is not to be followed.
func at[T any](d Dir, op, name, unfollowed string, do func(fs.FS, string) (T, error)) (result T, err error) {
	defer func() {
		if failure, ok := err.(*fs.PathError); ok {
			err = failure.Err
		}
		if err != nil && !Refused(err) { // a refusal names the link already
			err = &fs.PathError{Op: op, Path: name, Err: err}
		}
	}()
	if !fs.ValidPath(name) {
		return result, fs.ErrInvalid
	}
	top, below, err := d.resolve(path.Clean(name[:len(name)-len(unfollowed)]))
	if err != nil {
		return result, err
	}
	root, err := os.OpenRoot(top)
	if err != nil {
		return result, err
	}
	defer root.Close()
	return do(root.FS(), path.Join(below, unfollowed))
}

// ReadFile reads a file by its path on the disk. Only a path below dir is confined:
// another path names no file of the repository.
func ReadFile(dir, file string) ([]byte, error) {
	name, ok := within(dir, file)
	if !ok {
		return os.ReadFile(file)
	}
	text, err := fs.ReadFile(Dir(filepath.Clean(dir)), name)
	if failure, ok := err.(*fs.PathError); ok {
		failure.Path = file
	}
	return text, err
}

// Check returns an error if [ReadFile] would refuse a link. It is for paths that other code opens.
func Check(dir, file string) (err error) {
	if name, ok := within(dir, file); ok {
		_, _, err = Dir(dir).resolve(name)
	}
	return err
}
