package validate

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/envelope/records"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/bucket"
)

// EventFiles expands arguments into file names, each listed once. A directory
// expands to the event files below it, a glob to its matches. "-" is kept. Names are
// relative to dir, which is empty for the working directory.
func EventFiles(dir string, args []string, messages MessageType) ([]string, error) {
	files, _, err := findFiles(dir, args, messages, func(string) bool { return false })
	return files, err
}

// findFiles is EventFiles, and also returns the other files of the directories. A file there
// whose path is known counts as an event file.
func findFiles(dir string, args []string, messages MessageType, known func(path string) bool) (files, skipped []string, err error) {
	exts, listed := Extensions(messages), map[string]bool{}
	for _, arg := range args {
		found, others, err := expand(dir, arg, exts, known)
		if err != nil {
			return nil, nil, err
		}
		skipped = append(skipped, others...)
		for _, file := range found {
			if !listed[file] || file == "-" {
				files, listed[file] = append(files, file), true
			}
		}
	}
	slices.Sort(skipped)
	return files, slices.DeleteFunc(slices.Compact(skipped), func(file string) bool { return listed[file] }), nil
}

func expand(dir, arg string, exts []string, known func(string) bool) (files, skipped []string, err error) {
	if arg == "-" {
		return []string{arg}, nil, nil
	}
	path := inDir(dir, arg)
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir():
		return walk(path, arg, exts, known)
	case errors.Is(err, fs.ErrNotExist) && strings.ContainsAny(arg, "*?[{"):
		files, err = expandGlob(dir, arg)
		return files, nil, err
	}
	return []string{arg}, nil, nil // an error is reported when the file is opened
}

// walk lists the event files below path, and the other files. The names start with arg,
// the directory as the user typed it.
func walk(path, arg string, exts []string, known func(string) bool) (files, skipped []string, err error) {
	err = filepath.WalkDir(path+string(filepath.Separator), func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		rest, err := filepath.Rel(path, file)
		open := func() (bucket.File, error) { return os.Open(file) }
		if known(file) || d.Type().IsRegular() && (slices.Contains(exts, formatExt(file)) || holdsEvents(file, open)) {
			files = append(files, filepath.Join(arg, rest))
		} else {
			skipped = append(skipped, filepath.Join(arg, rest))
		}
		return err
	})
	if err == nil && len(files) == 0 {
		err = noEventFiles(arg, exts)
	}
	return files, skipped, err
}

func noEventFiles(folder string, exts []string) error {
	return usage.Wrap(fmt.Errorf("%s contains no event files", folder), "event files are named *"+strings.Join(exts, ", *")+", optionally followed by .gz or .zst")
}

// holdsEvents recognizes an event file by its first bytes, as archives need whose objects
// have no extension. Uncompressed text with an extension, such as notes.txt, is none.
// A file that cannot be opened counts as one, so that reading it reports the error.
func holdsEvents(name string, open func() (bucket.File, error)) bool {
	file, err := open()
	if err != nil {
		return true
	}
	defer file.Close()
	ext, plain := formatExt(name), records.IsPlain(file)
	if plain && ext != "" && !strings.ContainsAny(ext, "-+") {
		return false
	}
	text, err := records.Open(file)
	if err != nil {
		return !plain
	}
	defer text.Close()
	head, err := io.ReadAll(io.LimitReader(text, 512))
	return err != nil || bytes.HasPrefix(bytes.TrimLeft(head, "\ufeff \t\r\n["), []byte("{"))
}

// formatExt returns the lower-case extension of a file, ignoring that of its compression.
func formatExt(file string) string {
	file = strings.ToLower(file)
	if ext := filepath.Ext(file); slices.Contains([]string{".gz", ".zst", ".bz2", ".snappy"}, ext) {
		file = strings.TrimSuffix(file, ext)
	}
	return filepath.Ext(file)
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
