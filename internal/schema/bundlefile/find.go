package bundlefile

import (
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"strings"
)

// A bundle ends with the last record of a zip archive, whose comment is the checksum.
const (
	endSignature = "PK\x05\x06"
	endRecord    = 22
	checksumSize = 64
)

// Find returns the content of a file that ends like a bundle, and nil for any other file.
// Of another file it reads only the end, if the file can seek.
func Find(fsys fs.FS, name string) ([]byte, error) {
	const size = endRecord + checksumSize
	info, err := fs.Stat(fsys, name)
	if err != nil || !info.Mode().IsRegular() || info.Size() < size || info.Size() > maxBytes {
		return nil, err
	}
	file, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if seeker, ok := file.(io.Seeker); ok {
		if _, err := seeker.Seek(-size, io.SeekEnd); err != nil {
			return nil, err
		}
	}
	rest, err := io.ReadAll(file)
	if err != nil || len(rest) < size {
		return nil, err
	}
	end := string(rest[len(rest)-size:])
	if _, err := hex.DecodeString(end[endRecord:]); err != nil || !strings.HasPrefix(end, endSignature) {
		return nil, nil
	}
	return fs.ReadFile(fsys, name)
}

// Require is Find for a file that must be a bundle.
func Require(fsys fs.FS, name string) ([]byte, error) {
	if info, err := fs.Stat(fsys, name); err != nil || info.IsDir() {
		return nil, errors.New("no such bundle or submodule")
	} else if info.Size() > maxBytes {
		return nil, errTooLarge
	}
	if data, err := Find(fsys, name); data != nil || err != nil {
		return data, err
	}
	return nil, errors.New("the file is damaged, or evctl bundle did not write it")
}
