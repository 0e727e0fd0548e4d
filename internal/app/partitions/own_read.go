package partitions

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/parquet"
)

// ErrNewer says that a later release of evctl wrote a file.
var ErrNewer = errors.New("upgrade evctl")

// The columns of a file, in their order.
const (
	colOffset = iota
	colTime
	colKey
	colValue
	colHeaderKey
	colHeaderValue
)

// maxHeaders bounds those of a record: a page can declare any number in a few bytes.
const maxHeaders = 1 << 20

// ownRows holds a file to its name and its footer while it is read.
type ownRows struct {
	bucket.File
	listed File
	notes  map[string]string
	rows   *parquet.Rows
	zstd   *zstd.Decoder
	count  int64
	least  int64 // the least offset of the next record
	err    error
}

func openOwn(p *Partition, f File) (rows, error) {
	file, err := bucket.OpenFile(p.bucket, f.Name)
	if err != nil {
		return nil, err
	}
	r := &ownRows{File: file, listed: f, least: f.First}
	footer, err := parquet.Open(file, f.Size, r.unpack)
	if err == nil {
		err = checkFooter(footer, p.Number, f)
	}
	if err != nil {
		file.Close()
		return nil, err
	}
	r.notes, r.rows = footer.Notes, footer.Rows()
	return r, nil
}

func checkFooter(footer *parquet.File, partition int32, f File) error {
	notes := footer.Notes
	switch v, _ := strconv.Atoi(notes[noteVersion]); {
	case v > version:
		return fmt.Errorf("the file has archive format version %d, and this evctl reads up to version %d: %w", v, version, ErrNewer)
	case v < 1:
		return errors.New("the footer has no " + noteVersion + ": evctl archive did not write this file")
	}
	const place = "partition %v, offsets %v up to %v"
	if named, noted := fmt.Sprintf(place, partition, f.First, f.Next), fmt.Sprintf(place, notes[notePartition], notes[noteFirst], notes[noteNext]); named != noted {
		return fmt.Errorf("the name says %s, but the footer says %q", named, noted)
	}
	type column struct {
		name                   string
		kind, present, repeats int
	}
	want := []column{{"offset", parquet.Int64, 0, 0}, {"timestamp", parquet.Int64, 0, 0}, {"key", parquet.Bytes, 1, 0}, {"value", parquet.Bytes, 1, 0},
		{"key", parquet.Bytes, 1, 1}, {"value", parquet.Bytes, 2, 1}}
	if !slices.EqualFunc(footer.Leaves(), want, func(n *parquet.Node, c column) bool { return c == column{n.Name, n.Kind(), n.Present, n.Repeats} }) {
		return errors.New("the columns are not offset, timestamp, key, value and headers")
	}
	return nil
}

// unpack is a parquet.Unpack.
func (r *ownRows) unpack(codec parquet.Codec, page []byte, size int) (_ []byte, err error) {
	const codecZstd = 6
	if codec != codecZstd {
		return nil, fmt.Errorf("codec %d is not zstd", codec)
	}
	if r.zstd == nil {
		if r.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true), zstd.WithDecoderMaxMemory(parquet.MaxHeld)); err != nil {
			return nil, err
		}
	}
	const slack = 16 // lets the decoder copy in whole words
	return r.zstd.DecodeAll(page, make([]byte, 0, size+slack))
}

func (r *ownRows) about() About {
	records, _ := strconv.ParseInt(r.notes[noteRecords], 10, 64)
	return About{TopicID: r.notes[noteTopicID], Records: records}
}

func (r *ownRows) next() (record kafka.Record, err error) {
	if err := r.rows.Next(); err != nil {
		if err == io.EOF && strconv.FormatInt(r.count, 10) != r.notes[noteRecords] {
			err = fmt.Errorf("the file has %d records, but its footer says %q", r.count, r.notes[noteRecords])
		}
		return record, err
	}
	record.Offset, record.Time = r.take(colOffset).N, time.UnixMilli(r.take(colTime).N)
	record.Key, record.Value = r.take(colKey).B, r.take(colValue).B
	for more := true; more && r.err == nil; {
		key, value := r.take(colHeaderKey).B, r.take(colHeaderValue).B
		if key != nil {
			record.Headers = append(record.Headers, kafka.Header{Key: string(key), Value: value})
		}
		repeats, _, err := r.rows.Columns[colHeaderKey].Peek()
		if more = repeats > 0; err != nil && err != io.EOF {
			r.err = err
		} else if len(record.Headers) > maxHeaders {
			r.err = fmt.Errorf("a record has more than %d headers", maxHeaders)
		}
	}
	if r.err == nil && (record.Offset < r.least || record.Offset >= r.listed.Next) {
		r.err = fmt.Errorf("offset %d is out of order, or outside the file's range", record.Offset)
	}
	if at := max(record.Time.UnixMilli(), 0); r.err == nil && (at < r.listed.MinTime.UnixMilli() || at > r.listed.MaxTime.UnixMilli()) {
		r.err = fmt.Errorf("the time of offset %d is outside the times in the file's name", record.Offset)
	}
	r.count, r.least = r.count+1, record.Offset+1
	return record, r.err
}

// take returns the next entry of a column; its bytes are nil for null. The format's
// encodings return parts of a page, and a page is never reused.
func (r *ownRows) take(column int) (v parquet.Value) {
	c := r.rows.Columns[column]
	_, defined, err := c.Peek()
	switch {
	case err == io.EOF:
		r.err = fmt.Errorf("column %s ends early", c.Node.Name)
	case err != nil:
		r.err = err
	case defined == c.Node.Present:
		v = c.Value()
		if v.B = slices.Clip(v.B); v.B == nil {
			v.B = []byte{}
		}
	}
	c.Next()
	return v
}
