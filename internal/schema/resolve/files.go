package resolve

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// MaxBytes is the most of one schema or subject.yaml that is read.
const MaxBytes = jsondoc.MaxBytes

// ErrLink is the error for a file that is not regular.
var ErrLink = errors.New("it is a symbolic link or another special file")

// ReadFile reads a regular file of at most MaxBytes. The error does not repeat the path.
func ReadFile(files fs.FS, file string) ([]byte, error) {
	f, err := files.Open(file)
	if err != nil {
		if absent := discover.AbsentSubmodule(files, file); absent != nil {
			return nil, absent
		}
		return nil, bare(err)
	}
	defer f.Close()
	stat, err := f.Stat()
	switch {
	case err != nil:
		return nil, bare(err)
	case !stat.Mode().IsRegular():
		return nil, ErrLink
	case stat.Size() > MaxBytes:
		return nil, fmt.Errorf("%d bytes are over the limit of %d for one file", stat.Size(), MaxBytes)
	}
	text := bytes.NewBuffer(make([]byte, 0, stat.Size()+bytes.MinRead))
	_, err = text.ReadFrom(io.LimitReader(f, MaxBytes))
	return text.Bytes(), bare(err)
}

// bare drops the operation and path that a finding shows anyway.
func bare(err error) error {
	if path, ok := err.(*fs.PathError); ok {
		return path.Err
	}
	return err
}

// WalkFiles visits the regular files below a folder; folders that cannot be
// read hold no documents.
func WalkFiles(fsys fs.FS, root string, visit func(file string)) {
	_ = fs.WalkDir(fsys, path.Clean(root), func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fs.SkipDir
		case entry.IsDir() && SkipsFolder(entry.Name()):
			return fs.SkipDir
		case entry.Type().IsRegular():
			visit(file)
		}
		return nil
	})
}

// SkipsFolder reports whether no search enters a folder of this name.
func SkipsFolder(name string) bool { return name == ".git" || name == "node_modules" }

// Within reports whether a file is below one of the folders.
func Within(file string, roots []string) bool {
	for _, root := range roots {
		if root == "." || strings.HasPrefix(file, path.Clean(root)+"/") {
			return true
		}
	}
	return false
}

// IsProto reports whether a file is named like a Protobuf schema.
func IsProto(file string) bool { return strings.EqualFold(path.Ext(file), ".proto") }

// Nearest returns the files that share the most leading folders with a path.
func Nearest(files []string, to string) []string {
	return best(files, func(file string) int { return sharedFolders(file, to) })
}

// best returns the files of the highest rank.
func best(files []string, rank func(file string) int) []string {
	var top []string
	highest := -1
	for _, file := range files {
		if r := rank(file); r > highest {
			top, highest = []string{file}, r
		} else if r == highest {
			top = append(top, file)
		}
	}
	return top
}

// sharedFolders counts the leading folders that two paths have in common.
func sharedFolders(a, b string) int {
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	return strings.Count(a[:same], "/")
}
