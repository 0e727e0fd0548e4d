// Package bucket reads and adds files in a folder or under s3://BUCKET/PREFIX.
// A file appears whole or not at all.
package bucket

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"
)

// A Bucket is a folder, or a prefix in object storage. Names are relative to it
// and separated by slashes. It is safe for concurrent use.
type Bucket interface {
	// FS opens files, each a [File]. To find them call List: object storage has no folders.
	fs.FS
	// List returns all files at and below a folder, "." for all, sorted by name.
	// A folder that does not exist is empty. Unfinished uploads are left out.
	List(dir string) ([]Object, error)
	// Put stores what write produces under the name that write returns, which may
	// depend on the content. After an error, or for an empty name, nothing is stored.
	Put(write func(io.Writer) (name string, err error)) error
	// Address returns the path or URL of a name, for messages.
	Address(name string) string
}

// A File can be read in sequence and at any position.
type File interface {
	fs.File
	io.ReaderAt
}

// An Object is a listed file.
type Object struct {
	Name   string
	Size   int64
	Stored time.Time // zero if unknown
}

// IsRemote reports whether an address names object storage.
func IsRemote(address string) bool { return strings.HasPrefix(address, "s3://") }

// Open prepares a bucket without reading it, so an error is a mistake in the address or the
// settings. The context ends all requests. A failure of the storage is an [*fs.PathError].
func Open(ctx context.Context, address string) (Bucket, error) {
	if IsRemote(address) {
		return openS3(ctx, address)
	}
	if scheme, _, ok := strings.Cut(address, "://"); ok {
		return nil, fmt.Errorf("%s:// is not supported: want a folder or s3://BUCKET/PREFIX", scheme)
	}
	return &folder{root: address}, nil
}

// OpenFile opens a file for reading at any position.
func OpenFile(b Bucket, name string) (File, error) {
	f, err := b.Open(name)
	if err != nil {
		return nil, err
	}
	return f.(File), nil
}

func sorted(objects []Object) []Object {
	slices.SortFunc(objects, func(a, b Object) int { return strings.Compare(a.Name, b.Name) })
	return objects
}
