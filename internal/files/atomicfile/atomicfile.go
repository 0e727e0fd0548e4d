// Package atomicfile writes a file whole or not at all: call [Write]. It keeps
// no backup and takes no lock; see package filelock.
package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// An Error is a failure to write a file, such as a full disk. Commands end on it
// with exit code 3.
type Error struct{ *fs.PathError }

// Unwrap returns the failure with the file's path.
func (e *Error) Unwrap() error { return e.PathError }

// Failed returns err as an [*Error] about file, without the names of temporary
// files. It returns nil for nil.
func Failed(file string, err error) error {
	if err == nil {
		return nil
	}
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = path.Err
	} else if link, ok := errors.AsType[*os.LinkError](err); ok {
		err = link.Err
	}
	return &Error{&fs.PathError{Op: "write", Path: file, Err: err}}
}

// Write replaces or creates the file with text and mode. Readers see the old
// content or the new one, never a part, also after a crash. The error is an
// [*Error].
func Write(file string, text []byte, mode fs.FileMode) error {
	return Failed(file, write(file, text, mode))
}

func write(file string, text []byte, mode fs.FileMode) (err error) {
	tmp, err := os.CreateTemp(filepath.Dir(file), "."+filepath.Base(file)+".tmp-*")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			tmp.Close()
			os.Remove(tmp.Name())
		}
	}()
	if _, err = tmp.Write(text); err != nil {
		return err
	}
	if err = tmp.Chmod(mode); err != nil {
		return err
	}
	if err = tmp.Sync(); err != nil {
		return err
	}
	if err = tmp.Close(); err != nil {
		return err
	}
	return os.Rename(tmp.Name(), file)
}
