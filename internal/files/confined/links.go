package confined

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// A refusal names a link, and nothing of its target.
type refusal string

func (link refusal) Error() string {
	return "the symbolic link " + string(link) + " leads out of the repository; replace the link with a copy of its target"
}

// Refused reports whether an error is about a link that leads out of the repository.
func Refused(err error) bool { return errors.As(err, new(refusal)) }

// Repository returns the nearest folder from dir upwards that holds .git, which is a file
// in a worktree or submodule. If there is none, it returns dir and false.
func Repository(dir string) (root string, found bool) {
	for at := dir; ; at = filepath.Dir(at) {
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
			return at, true
		}
		if filepath.Dir(at) == at {
			return dir, false
		}
	}
}

// resolve follows the links in a name, because os.Root refuses every absolute link.
// It returns a folder of the repository, and a path below that folder.
func (d Dir) resolve(name string) (top, below string, err error) {
	top = string(d)
	parts := strings.Split(name, "/")
	for i, part := range parts {
		below = path.Join(below, part)
		file := filepath.Join(top, below)
		if info, err := os.Lstat(file); err != nil || info.Mode().Type() != fs.ModeSymlink {
			continue
		}
		top, _ = Repository(realPath(string(d)))
		target := realPath(file)
		below, _ = within(top, target)
		rest := path.Join(parts[i+1:]...)
		if _, ok := within(top, filepath.Join(target, rest)); !ok || !fs.ValidPath(below) {
			return "", "", refusal(path.Join(parts[:i+1]...))
		}
	}
	return top, below, nil
}

// realPath follows links as far as their targets exist.
func realPath(file string) string {
	file, _ = filepath.Abs(file) // an empty path is within nothing
	target, err := filepath.EvalSymlinks(file)
	if missing, ok := errors.AsType[*fs.PathError](err); ok {
		return missing.Path
	}
	if err != nil { // such as a loop, which os.Root reports
		return file
	}
	return target
}

// within returns a file's path from dir, and whether the file is below dir and not in .git.
func within(dir, file string) (name string, ok bool) {
	name, err := filepath.Rel(dir, file)
	name = filepath.ToSlash(name)
	inGit := strings.Contains("/"+strings.ToLower(name)+"/", "/.git/")
	return name, err == nil && filepath.IsLocal(name) && !inGit
}
