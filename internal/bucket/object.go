package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

// An object is read in blocks and keeps the latest few, because a Parquet reader
// makes small reads in each column in turn.
const (
	blockBytes = 512 << 10
	keptBlocks = 8
	attempts   = 3 // for a response that is cut; the SDK retries only up to the headers
)

// An object is an open file of a store, and its own [fs.FileInfo].
type object struct {
	*io.SectionReader
	name string
	head *s3.HeadObjectOutput
}

func (s *store) Open(name string) (fs.File, error) {
	ctx, cancel := context.WithTimeout(s.ctx, readTimeout)
	defer cancel()
	head, err := s.client.HeadObject(ctx, &s3.HeadObjectInput{Bucket: &s.bucket, Key: aws.String(s.key(name))})
	if err != nil {
		return nil, s.failed("open", name, err)
	}
	size := aws.ToInt64(head.ContentLength)
	return &object{io.NewSectionReader(&blocks{store: s, name: name, size: size, etag: head.ETag}, 0, size), name, head}, nil
}

func (o *object) Stat() (fs.FileInfo, error) { return o, nil }
func (o *object) Close() error               { return nil }
func (o *object) Name() string               { return path.Base(o.name) }
func (o *object) Mode() fs.FileMode          { return 0o444 }
func (o *object) ModTime() time.Time         { return aws.ToTime(o.head.LastModified) }
func (o *object) IsDir() bool                { return false }
func (o *object) Sys() any                   { return nil }

type blocks struct {
	*store
	name string
	size int64
	etag *string

	mu   sync.Mutex
	kept []block // the latest used last
}

type block struct {
	start int64
	data  []byte
}

// ReadAt is asked only for bytes within the size.
func (b *blocks) ReadAt(p []byte, at int64) (n int, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for n < len(p) {
		position := at + int64(n)
		data, err := b.block(position - position%blockBytes)
		if err != nil {
			return n, b.failed("read", b.name, err)
		}
		n += copy(p[n:], data[position%blockBytes:])
	}
	return n, nil
}

func (b *blocks) block(start int64) (data []byte, err error) {
	i := slices.IndexFunc(b.kept, func(k block) bool { return k.start == start })
	if i >= 0 {
		data = b.kept[i].data
		b.kept = slices.Delete(b.kept, i, i+1)
	} else if data, err = b.fetch(start); err != nil {
		return nil, err
	}
	if b.kept = append(b.kept, block{start, data}); len(b.kept) > keptBlocks {
		b.kept = slices.Delete(b.kept, 0, 1)
	}
	return data, nil
}

func (b *blocks) fetch(start int64) ([]byte, error) {
	ctx, cancel := context.WithTimeout(b.ctx, readTimeout)
	defer cancel()
	data := make([]byte, min(blockBytes, b.size-start))
	for attempt := 1; ; attempt++ {
		answer, err := b.client.GetObject(ctx, &s3.GetObjectInput{
			Bucket: &b.bucket, Key: aws.String(b.key(b.name)), IfMatch: b.etag,
			Range: aws.String(fmt.Sprintf("bytes=%d-%d", start, start+int64(len(data))-1)),
		})
		if err != nil {
			return nil, err
		}
		if answer.ContentLength != nil && *answer.ContentLength != int64(len(data)) {
			answer.Body.Close()
			return nil, errors.New("the store did not return the requested range of bytes")
		}
		_, err = io.ReadFull(answer.Body, data)
		answer.Body.Close()
		if err == nil || attempt == attempts {
			return data, err
		}
	}
}
