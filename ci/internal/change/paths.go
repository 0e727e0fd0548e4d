package change

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/internal/schema/discover"
)

// Exists reports whether a side has a file or folder.
func Exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrInvalid)
}

// LinkTarget returns the file that a symbolic link leads to, or name if it is no link.
func LinkTarget(files fs.FS, name string) string {
	if target, ok := discover.LinkTarget(files, name); ok {
		return target
	}
	return name
}

// IsBelow reports whether a path is a folder or lies below it.
func IsBelow(name, folder string) bool {
	return folder == "." || name == folder || strings.HasPrefix(name, folder+"/")
}

// MatchesAny reports whether one of the globs matches a file.
func MatchesAny(globs []string, file string) bool {
	return slices.ContainsFunc(globs, func(glob string) bool { return doublestar.MatchUnvalidated(glob, file) })
}

// Nearest returns the innermost folder above a file that passes a test, or else the outermost.
func Nearest(file string, passes func(folder string) bool) string {
	folder := path.Dir(file)
	for folder != path.Dir(folder) && !passes(folder) {
		folder = path.Dir(folder)
	}
	return folder
}

// IsModuleFile reports whether a file defines a Go module or workspace.
func IsModuleFile(file string) bool {
	switch path.Base(file) {
	case "go.mod", "go.sum", "go.work":
		return true
	}
	return false
}

// IsGo reports whether a file is Go source or a module file.
func IsGo(file string) bool { return IsModuleFile(file) || path.Ext(file) == ".go" }

// IsPython reports whether a file is Python source.
func IsPython(file string) bool { return path.Ext(file) == ".py" }

// IsCode reports whether a file is Go source other than a test.
func IsCode(file string) bool { return path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go") }

// HasCode reports whether there is Go code, tests apart, below a folder.
func HasCode(files fs.FS, folder string) bool { return HasFile(files, folder, IsCode) }

// HasFile reports whether a file below root matches.
func HasFile(files fs.FS, root string, matches func(file string) bool) (found bool) {
	_ = fs.WalkDir(files, root, func(file string, d fs.DirEntry, err error) error {
		found = err == nil && !d.IsDir() && matches(file)
		if found {
			return fs.SkipAll
		}
		return nil // a folder that cannot be read holds nothing
	})
	return found
}

// Union joins two lists of paths or names, and keeps the first of equal items.
func Union[T comparable](first, second []T) []T {
	seen := map[T]bool{}
	return slices.DeleteFunc(slices.Concat(first, second), func(item T) bool {
		repeated := seen[item]
		seen[item] = true
		return repeated
	})
}
