package change

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// An Overlay is a file system with our files, except for those that are taken from theirs.
type Overlay struct {
	ours, theirs fs.FS
	takes        map[string]bool   // files that come from theirs, or are gone there
	folders      map[string]bool   // that hold such files
	texts        map[string][]byte // files that both sides changed, merged
}

// NewOverlay returns an overlay that has taken no file yet.
func NewOverlay(ours, theirs fs.FS) *Overlay {
	return &Overlay{ours: ours, theirs: theirs, takes: map[string]bool{}, folders: map[string]bool{}, texts: map[string][]byte{}}
}

var (
	_ fs.ReadDirFS  = (*Overlay)(nil)
	_ fs.ReadFileFS = (*Overlay)(nil)
)

// Take makes a file theirs, or removes the file if they lack it.
func (m *Overlay) Take(name string) {
	m.takes[name] = true
	for dir := path.Dir(name); !m.folders[dir]; dir = path.Dir(dir) {
		m.folders[dir] = true
	}
}

// Open implements fs.FS.
func (m *Overlay) Open(name string) (fs.File, error) {
	switch {
	case m.texts[name] != nil:
		info, err := fs.Stat(m.side(name), name)
		return mergedFile{info, bytes.NewReader(m.texts[name])}, err
	case m.takes[name]:
		return m.theirs.Open(name)
	case m.folders[name]:
		entries, err := m.ReadDir(name)
		if err != nil {
			return nil, err
		}
		info, err := m.stat(name)
		return &mergedFolder{info, entries}, err
	}
	return m.ours.Open(name)
}

// ReadFile returns a file's contents.
func (m *Overlay) ReadFile(name string) ([]byte, error) {
	if text := m.texts[name]; text != nil {
		return bytes.Clone(text), nil
	}
	return fs.ReadFile(m.side(name), name)
}

// ReadLink returns the target of a symbolic link.
func (m *Overlay) ReadLink(name string) (string, error) { return fs.ReadLink(m.side(name), name) }

// Lstat describes a file without following a symbolic link.
func (m *Overlay) Lstat(name string) (fs.FileInfo, error) {
	if m.folders[name] {
		return m.stat(name)
	}
	return fs.Lstat(m.side(name), name)
}

func (m *Overlay) side(name string) fs.FS {
	if m.takes[name] {
		return m.theirs
	}
	return m.ours
}

// ReadDir lists a folder, sorted by name. A folder that is empty after the
// merge does not exist, as in git.
func (m *Overlay) ReadDir(name string) ([]fs.DirEntry, error) {
	if !m.folders[name] {
		return fs.ReadDir(m.ours, name)
	}
	ours, err := optional(fs.ReadDir(m.ours, name))
	if err != nil {
		return nil, err
	}
	theirs, err := optional(fs.ReadDir(m.theirs, name))
	if err != nil {
		return nil, err
	}
	theirs = slices.DeleteFunc(slices.Clone(theirs), func(e fs.DirEntry) bool { // reading a folder for each side doubles the work at each level
		return m.folders[path.Join(name, e.Name())] && slices.ContainsFunc(ours, func(o fs.DirEntry) bool { return o.Name() == e.Name() })
	})
	entries := m.keep(name, ours, false)
	for _, e := range m.keep(name, theirs, true) {
		if !slices.ContainsFunc(entries, func(o fs.DirEntry) bool { return o.Name() == e.Name() }) {
			entries = append(entries, e)
		}
	}
	if len(entries) == 0 && name != "." {
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: fs.ErrNotExist}
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, nil
}

// keep leaves of one side's entries of a folder those that are there after the
// merge.
func (m *Overlay) keep(folder string, entries []fs.DirEntry, theirs bool) []fs.DirEntry {
	return slices.DeleteFunc(slices.Clone(entries), func(e fs.DirEntry) bool {
		name := path.Join(folder, e.Name())
		if m.folders[name] {
			_, err := m.ReadDir(name)
			return err != nil
		}
		return m.takes[name] != theirs
	})
}

func (m *Overlay) stat(folder string) (fs.FileInfo, error) {
	info, err := fs.Stat(m.ours, folder)
	if errors.Is(err, fs.ErrNotExist) {
		return fs.Stat(m.theirs, folder)
	}
	return info, err
}

// optional makes a folder that does not exist an empty one.
func optional(entries []fs.DirEntry, err error) ([]fs.DirEntry, error) {
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return entries, err
}

// mergedFile is a file with the merged text, and its own description.
type mergedFile struct {
	fs.FileInfo
	text *bytes.Reader
}

func (f mergedFile) Read(p []byte) (int, error) { return f.text.Read(p) }

func (f mergedFile) Size() int64 { return f.text.Size() }

func (f mergedFile) Stat() (fs.FileInfo, error) { return f, nil }

func (f mergedFile) Close() error { return nil }

type mergedFolder struct {
	info fs.FileInfo
	left []fs.DirEntry
}

func (f *mergedFolder) Stat() (fs.FileInfo, error) { return f.info, nil }

func (f *mergedFolder) Close() error { return nil }

func (f *mergedFolder) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: f.info.Name(), Err: fs.ErrInvalid}
}

// ReadDir returns the next n names, or all that are left if n is not positive.
func (f *mergedFolder) ReadDir(n int) ([]fs.DirEntry, error) {
	out := f.left
	if n > 0 {
		if len(out) == 0 {
			return nil, io.EOF
		}
		out = out[:min(n, len(out))]
	}
	f.left = f.left[len(out):]
	return out, nil
}
