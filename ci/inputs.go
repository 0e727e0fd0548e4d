package ci

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
)

// An opener makes streams of inputs in any format.
type opener struct {
	messages MessageType
	toJSON   func(message []byte) ([]byte, error)
	maxBytes int          // of an event
	read     atomic.Int64 // bytes, as they are stored
}

func newOpener(ctx context.Context, messages MessageType, maxBytes int) (*opener, error) {
	o := &opener{messages: messages, maxBytes: cmp.Or(maxBytes, envelope.DefaultMaxBytes)}
	if messages.File != "" {
		message, err := messages.load(ctx)
		if err != nil {
			return nil, &UsageError{Err: err}
		}
		o.toJSON = records.MessageJSON(message)
	}
	return o, nil
}

// An openInput is what a stream reads.
type openInput struct {
	unit  string // that its offsets count
	file  io.ReadCloser
	layer io.Closer // if not nil: between the file and the stream, which has told its errors
}

func (in *openInput) close() error {
	if in.layer != nil {
		in.layer.Close()
	}
	return in.file.Close()
}

// open makes a stream read an input. Errors begin with the verb.
func (o *opener) open(stream *envelope.Stream, input Events, verb string) (*openInput, error) {
	file, err := input.Open()
	if err != nil {
		return nil, err
	}
	in := &openInput{unit: "byte", file: file}
	if err := o.feed(stream, in, input.Size); err != nil {
		return nil, errors.Join(fmt.Errorf("%s %s: %w", verb, input.Name, err), in.close())
	}
	return in, nil
}

// feed tells messages by the stream's name, everything else by its first bytes.
func (o *opener) feed(stream *envelope.Stream, in *openInput, size int64) (err error) {
	if at, ok := in.file.(io.ReaderAt); ok && size > 0 {
		if records.IsParquet(at) {
			return in.rows(stream, &counterAt{at, &o.read}, size)
		}
		if records.IsPlain(at) {
			stream.Stored = at
		}
	}
	stored := bufio.NewReader(&counter{in.file, &o.read})
	var unpacked io.ReadCloser
	switch {
	case records.BeginsParquet(stored):
		return in.spool(stream, stored)
	case !o.messages.heldBy(stream.Name):
		unpacked, err = records.Open(stored)
		stream.Reader = unpacked
	case o.toJSON == nil:
		return &UsageError{errors.New("it holds Protobuf messages by its name, of which type is not known"), "--proto FILE --message NAME tells it"}
	default:
		unpacked, err = records.Unpack(stored)
		stream.Records, stream.JSON = records.Messages(unpacked, o.maxBytes), o.toJSON
	}
	if err == nil {
		in.layer = unpacked
	}
	return err
}

func (in *openInput) rows(stream *envelope.Stream, file io.ReaderAt, size int64) (err error) {
	in.unit = "row"
	stream.Records, err = records.Parquet(file, size, stream.From)
	return err
}

// spool copies Parquet from a pipe into a temporary file: it is read from its end.
func (in *openInput) spool(stream *envelope.Stream, pipe io.Reader) error {
	file, err := os.CreateTemp("", "evctl-*.parquet")
	if err != nil {
		return err
	}
	in.layer = temporary{file}
	os.Remove(file.Name()) // where an open file can be removed, not even a kill leaves it behind
	size, err := io.Copy(file, pipe)
	if err != nil {
		return err
	}
	return in.rows(stream, file, size)
}

// A temporary is a file that is gone once it is closed.
type temporary struct{ file *os.File }

func (t temporary) Close() error {
	defer os.Remove(t.file.Name())
	return t.file.Close()
}

// A counterAt counts what is read through it.
type counterAt struct {
	io.ReaderAt
	read *atomic.Int64
}

func (c *counterAt) ReadAt(p []byte, at int64) (int, error) {
	n, err := c.ReaderAt.ReadAt(p, at)
	c.read.Add(int64(n))
	return n, err
}

// A counter counts what is read through it.
type counter struct {
	io.Reader
	read *atomic.Int64
}

func (c *counter) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.read.Add(int64(n))
	return n, err
}
