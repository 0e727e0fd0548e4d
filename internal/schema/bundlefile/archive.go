package bundlefile

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
)

// maxBytes bounds the unpacked size of a bundle.
const maxBytes = 1 << 30

// errTooLarge is the error of a bundle that no reader accepts.
var errTooLarge = fmt.Errorf("the unpacked size exceeds the limit of %d GiB for a bundle; bundle fewer schemas", maxBytes>>30)

// pack writes a zip archive whose comment is the checksum of the files. The files are
// sorted and have no time, so that no two runs differ.
func pack(files map[string][]byte) ([]byte, error) {
	var size uint64
	for _, text := range files {
		size += uint64(len(text))
	}
	if size > maxBytes {
		return nil, errTooLarge
	}
	var out bytes.Buffer
	archive, sum := zip.NewWriter(&out), sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		addToChecksum(sum, name, files[name])
		w, err := archive.Create(name)
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(files[name]); err != nil {
			return nil, err
		}
	}
	if err := archive.SetComment(hex.EncodeToString(sum.Sum(nil))); err != nil {
		return nil, err
	}
	if err := archive.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// unpack returns the files of an archive, if they match its checksum.
func unpack(archive *zip.Reader) (map[string][]byte, error) {
	var size uint64
	for _, f := range archive.File {
		size += min(f.UncompressedSize64, maxBytes+1) // so that the sum cannot overflow
	}
	if size > maxBytes {
		return nil, errTooLarge
	}
	files, sum := map[string][]byte{}, sha256.New()
	for _, f := range archive.File {
		text, err := unpackFile(f)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
		addToChecksum(sum, f.Name, text)
		files[f.Name] = text
	}
	if hex.EncodeToString(sum.Sum(nil)) != archive.Comment {
		return nil, errors.New("checksum mismatch: the bundle was modified; create it again with evctl bundle")
	}
	return files, nil
}

func unpackFile(f *zip.File) ([]byte, error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	text := make([]byte, f.UncompressedSize64)
	if _, err := io.ReadFull(r, text); err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, r) // package zip checks the size and the CRC at the end
	return text, err
}

func addToChecksum(sum io.Writer, name string, text []byte) {
	fmt.Fprintf(sum, "%s\x00%d\x00%s", name, len(text), text)
}
