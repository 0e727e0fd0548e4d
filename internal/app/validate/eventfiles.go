package validate

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/internal/app/usage"
)

// EventFiles expands arguments into file names, each listed once. A directory
// expands to the files below it with one of the [Extensions], a glob to its matches.
// "-" is kept. Names are relative to dir, which is empty for the working directory.
func EventFiles(dir string, args []string, messages MessageType) ([]string, error) {
	exts := Extensions(messages)
	var files []string
	for _, arg := range args {
		found, err := expand(dir, arg, exts)
		if err != nil {
			return nil, err
		}
		for _, file := range found {
			if !slices.Contains(files, file) || file == "-" {
				files = append(files, file)
			}
		}
	}
	return files, nil
}

func expand(dir, arg string, exts []string) ([]string, error) {
	if arg == "-" {
		return []string{arg}, nil
	}
	path := inDir(dir, arg)
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir():
		return walk(path, arg, exts)
	case errors.Is(err, fs.ErrNotExist) && strings.ContainsAny(arg, "*?[{"):
		return expandGlob(dir, arg)
	}
	return []string{arg}, nil // an error is reported when the file is opened
}

// walk lists the files below path that have one of the extensions. The names start
// with arg, the directory as the user typed it.
func walk(path, arg string, exts []string) (files []string, err error) {
	err = filepath.WalkDir(path, func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.Type().IsRegular() && slices.Contains(exts, formatExt(file)) {
			rest, err := filepath.Rel(path, file)
			files = append(files, filepath.Join(arg, rest))
			return err
		}
		return nil
	})
	if err == nil && len(files) == 0 {
		err = usage.Wrap(fmt.Errorf("%s contains no event files", arg), "event files are named *"+strings.Join(exts, ", *")+", optionally followed by .gz or .zst")
	}
	return files, err
}

// formatExt returns the lower-case extension of a file, ignoring .gz and .zst.
func formatExt(file string) string {
	return filepath.Ext(strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(file), ".gz"), ".zst"))
}

// inDir resolves a file name against dir, which is empty for the working directory.
func inDir(dir, file string) string {
	if dir == "" || filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(dir, file)
}

func expandGlob(dir, glob string) ([]string, error) {
	pattern := inDir(dir, glob)
	files, err := doublestar.FilepathGlob(pattern, doublestar.WithFilesOnly())
	if err != nil {
		return nil, usage.Errorf("", "%s: %w", glob, err)
	}
	if len(files) == 0 {
		return nil, usage.Errorf("", "no file matches %s", glob)
	}
	if pattern != glob {
		for i, file := range files {
			if files[i], err = filepath.Rel(dir, file); err != nil {
				return nil, err
			}
		}
	}
	slices.Sort(files)
	return files, nil
}
