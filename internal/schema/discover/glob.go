package discover

import (
	"io/fs"
	"slices"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/internal/schema/schemafile"
)

// Glob lists the files that the globs match, sorted, each once, without the ._ files of macOS.
func Glob(fsys fs.FS, globs []string) ([]string, error) {
	var files []string
	for _, glob := range globs {
		found, err := doublestar.Glob(fsys, glob, doublestar.WithFilesOnly())
		if err != nil {
			return nil, err
		}
		files = append(files, slices.DeleteFunc(found, schemafile.IsAppleDouble)...)
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}
