package discover

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// A SubmoduleError says that a file would be in a submodule whose files are absent. They are
// absent from every commit, and from a work tree until the submodule is checked out.
type SubmoduleError struct{ Folder, File string }

func (e *SubmoduleError) Error() string {
	return fmt.Sprintf("the submodule %s is not checked out", e.Folder)
}

func (e *SubmoduleError) Unwrap() error { return fs.ErrNotExist }

// Remedy says how to check the submodule out.
func (e *SubmoduleError) Remedy() string { return "run git submodule update --init " + e.Folder }

// AbsentSubmodule returns the error for a file in an empty folder that .gitmodules lists, or nil.
func AbsentSubmodule(files fs.FS, file string) *SubmoduleError {
	for line := range strings.Lines(string(Read(files, ".gitmodules"))) {
		key, value, _ := strings.Cut(line, "=")
		folder := path.Clean(strings.Trim(strings.TrimSpace(value), `"`))
		isPath := strings.EqualFold(strings.TrimSpace(key), "path")
		if !isPath || !strings.HasPrefix(file, folder+"/") {
			continue
		}
		if entries, _ := fs.ReadDir(files, folder); len(entries) == 0 {
			return &SubmoduleError{folder, file}
		}
	}
	return nil
}
