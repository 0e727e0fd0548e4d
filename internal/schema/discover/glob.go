package discover

import (
	"io/fs"
	"slices"

	"github.com/bmatcuk/doublestar/v4"
)

// Glob lists the files that the globs match, sorted, each once.
func Glob(fsys fs.FS, globs []string) ([]string, error) {
	var files []string
	for _, glob := range globs {
		found, err := doublestar.Glob(fsys, glob, doublestar.WithFilesOnly())
		if err != nil {
			return nil, err
		}
		files = append(files, found...)
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}
