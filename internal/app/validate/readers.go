package validate

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/app/usage"
)

// In a directory, a file is read if it has the extension of an input format. It is also read if it
// starts like such a format, and is compressed or has no extension, as Firehose names its files.
// The report counts the skipped files.
//
// A folder such as event_type=order.paid/ supplies that field of the envelope. Other partition
// columns are removed from Avro and Parquet rows.
//
// The first record of a file decides whether the file is a wrapped dump. A finding then has the
// line of the wrapper and the column within the event. The wrappers of Kafka Connect, SNS and
// EventBridge are also removed from the records of a topic. In the output of kcat without -J, a
// binary value is cut at a line break that a wire header follows.

// readers lists the input formats. The first reader that accepts a file reads it;
// jsonReader accepts every file and must be last.
func readers() []reader {
	return []reader{
		parquetReader{},
		protobufReader{},
		jsonReader{},
	}
}

// A reader decodes one input format.
type reader interface {
	// extensions returns the extensions of the format's files, in lower case.
	extensions(MessageType) []string
	// accepts recognizes a file by its name or first bytes. It must not consume any.
	accepts(*inputFile) bool
	// attach makes the file the source of the stream's events.
	attach(*inputFile, *envelope.Stream) error
}

func readerFor(f *inputFile) reader {
	all := readers()
	return all[slices.IndexFunc(all, func(r reader) bool { return r.accepts(f) })]
}

// Extensions returns the sorted extensions of the files that can be read, given
// the message type, which may be zero.
func Extensions(messages MessageType) []string {
	var all []string
	for _, r := range readers() {
		all = append(all, r.extensions(messages)...)
	}
	slices.Sort(all)
	return all
}

// An opener opens the inputs of one run.
type opener struct {
	messages  MessageType
	toJSON    func(message []byte) ([]byte, error) // nil without a message type
	subject   evctl.SchemaRef                      // of records without an envelope
	maxBytes  int                                  // of one event
	bytesRead atomic.Int64                         // before decompression

	try, tryAsWriter trier // nil if no file is read as one record
	binarySubject    bool  // the subject is in Avro or Protobuf
}

func newOpener(ctx context.Context, messages MessageType, maxBytes int) (*opener, error) {
	o := &opener{messages: messages, maxBytes: cmp.Or(maxBytes, envelope.DefaultMaxBytes)}
	if messages.File != "" {
		message, err := messages.load(ctx)
		if err != nil {
			return nil, usage.Wrap(err, "")
		}
		o.toJSON = records.MessageJSON(message)
	}
	return o, nil
}

// An inputFile is an open input.
type inputFile struct {
	*opener
	Input
	sequential *bufio.Reader // counts toward bytesRead
	random     io.ReaderAt   // does not count; nil for a pipe
	file       io.Closer
	wrappers   dump.Counts // removed from the events

	// A reader may set these.
	unit    string    // of offsets; "byte" by default
	decoder io.Closer // closed before the file

	emptyRecord bool // the file is empty, and was read as one record
}

func (f *inputFile) close() error {
	f.closeDecoder()
	return f.file.Close()
}

func (f *inputFile) closeDecoder() {
	if f.decoder != nil {
		f.decoder.Close() // the stream has already reported its errors
	}
}

// open attaches an input to a stream. Errors of the reader start with verb.
func (o *opener) open(stream *envelope.Stream, input Input, verb string) (*inputFile, error) {
	file, err := input.Open()
	if err != nil {
		return nil, err
	}
	f := &inputFile{opener: o, Input: input, sequential: bufio.NewReader(countingReader{file, &o.bytesRead}), file: file, wrappers: dump.Counts{}, unit: "byte"}
	if input.Size > 0 {
		f.random, _ = file.(io.ReaderAt)
	}
	if err := f.attach(stream); err != nil {
		return nil, errors.Join(fmt.Errorf("%s %s: %w", verb, input.Name, err), f.close())
	}
	return f, nil
}

type countingReader struct {
	io.Reader
	total *atomic.Int64
}

func (c countingReader) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.total.Add(int64(n))
	return n, err
}
