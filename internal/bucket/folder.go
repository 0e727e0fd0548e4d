package bucket

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
)

// An unfinished file lies in the root under this prefix. Its writer holds a lock beside it.
const (
	unfinished = ".evctl-upload-"
	lockSuffix = ".lock"
)

type folder struct{ root string }

func (f *folder) Address(name string) string { return filepath.Join(f.root, filepath.FromSlash(name)) }

func (f *folder) Open(name string) (fs.File, error) {
	if !fs.ValidPath(name) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrInvalid}
	}
	file, err := os.Open(f.Address(name))
	if err != nil {
		return nil, err
	}
	return file, nil
}

func (f *folder) List(dir string) ([]Object, error) {
	objects, err := f.walk(nil, dir)
	return sorted(objects), err
}

// walk follows symbolic links; the system ends a loop of them with an error.
func (f *folder) walk(objects []Object, dir string) ([]Object, error) {
	entries, err := os.ReadDir(f.Address(dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), unfinished) {
			continue
		}
		name := path.Join(dir, e.Name())
		info, err := os.Stat(f.Address(name))
		if err == nil && info.IsDir() {
			objects, err = f.walk(objects, name)
		} else if err == nil {
			objects = append(objects, Object{name, info.Size(), info.ModTime()})
		}
		if err != nil {
			return nil, err
		}
	}
	return objects, nil
}

func (f *folder) Put(write func(io.Writer) (string, error)) error {
	if err := os.MkdirAll(f.root, 0o777); err != nil {
		return atomicfile.Failed(f.root, err)
	}
	return spool(f.root, 0o666, write, func(file *os.File, name string) error {
		target := f.Address(name)
		err := errors.Join(file.Sync(), file.Close(), os.MkdirAll(filepath.Dir(target), 0o777))
		if err == nil {
			err = os.Rename(file.Name(), target)
		}
		if err == nil {
			syncFolder(filepath.Dir(target))
		}
		return atomicfile.Failed(target, err)
	})
}

// syncFolder makes a rename survive a power cut, where the system can sync a folder.
func syncFolder(dir string) {
	if d, err := os.Open(dir); err == nil {
		_ = d.Sync()
		d.Close()
	}
}

// spool lets write fill a temporary file in dir, and hands the file to store.
func spool(dir string, mode fs.FileMode, write func(io.Writer) (string, error), store func(file *os.File, name string) error) error {
	sweep(dir)
	temporary := filepath.Join(dir, unfinished+rand.Text())
	defer discard(temporary)
	if unlock, err := filelock.Try(temporary + lockSuffix); err == nil { // without locks, nothing is swept either
		defer unlock()
	}
	file, err := os.OpenFile(temporary, os.O_RDWR|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return atomicfile.Failed(dir, err)
	}
	defer file.Close()
	name, err := write(spooler{file, dir})
	if err != nil || name == "" {
		return err
	}
	return store(file, name)
}

// A spooler names the folder in its errors, because the temporary file will be gone.
type spooler struct {
	file *os.File
	dir  string
}

func (s spooler) Write(p []byte) (int, error) {
	n, err := s.file.Write(p)
	return n, atomicfile.Failed(s.dir, err)
}

// sweep removes the unfinished files of processes that have ended.
func sweep(dir string) {
	names, _ := fs.Glob(os.DirFS(dir), unfinished+"*")
	for _, name := range names {
		temporary, isLock := strings.CutSuffix(filepath.Join(dir, name), lockSuffix)
		if info, err := os.Stat(temporary + lockSuffix); isLock && (err != nil || time.Since(info.ModTime()) < time.Hour) {
			continue // its writer may be about to take it
		}
		if unlock, err := filelock.Try(temporary + lockSuffix); err == nil {
			_ = unlock()
			discard(temporary)
		}
	}
}

func discard(temporary string) {
	os.Remove(temporary)
	os.Remove(temporary + lockSuffix)
}
