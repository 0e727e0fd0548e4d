package partitions

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/syntax/parquet"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// maxRow bounds a row of a sink's file, in bytes.
const maxRow = 16 << 20

// slabBytes is how much memory is allocated at once for rows.
const slabBytes = 256 << 10

// A table is a sink's file as rows of text. Rows of Avro and Parquet are JSON.
type table struct {
	read func() (envelope.Record, error)
	// binary has the columns of Avro or Parquet, and tells which hold bytes, as base64.
	// A row that is no record has the column "". It is nil for a file of text.
	binary  map[string]bool
	encoded map[string]bool // the columns of a file of JSON that hold bytes, as base64
	parquet bool
	raw     bool // the rows are lines that need not be JSON

	slab    []byte   // the free room for copies of rows
	ahead   [][]byte // rows that peek has read
	err     error    // behind them
	rows    int64    // returned so far
	closers []io.Closer
}

// A textForm says how the rows of a file of text are delimited.
type textForm int

const (
	jsonDocuments textForm = iota // also indented, or in an array
	jsonLines
	rawLines
)

// openTable tells the format by the first bytes. For text, form is asked with the first line.
func openTable(b bucket.Bucket, o bucket.Object, form func(line []byte) textForm) (*table, error) {
	file, err := bucket.OpenFile(b, o.Name)
	if err != nil {
		return nil, err
	}
	t := &table{closers: []io.Closer{file}, encoded: map[string]bool{}}
	if err := t.open(file, o.Size, form); err != nil {
		t.Close()
		return nil, err
	}
	return t, nil
}

func (t *table) open(file bucket.File, size int64, form func([]byte) textForm) error {
	if records.IsParquet(file) {
		return t.openParquet(file, size)
	}
	unpacked, err := records.Unpack(file)
	if err != nil {
		return err
	}
	t.closers = append(t.closers, unpacked)
	r := bufio.NewReaderSize(unpacked, 1<<16)
	switch magic, err := r.Peek(4); {
	case err != nil && err != io.EOF:
		return err
	case string(magic) == "PAR1": // Aiven's sink compresses the whole file
		return t.spool(r)
	case string(magic) == "Obj\x01":
		lines, binary, err := records.Avro(r)
		if err == nil {
			t.read, t.binary = dump.Lines(bufio.NewReader(lines)), binary
		}
		return err
	case textenc.HasWideMark(magic):
		text, err := textenc.NewReader(r)
		if err != nil {
			return err
		}
		r = bufio.NewReaderSize(text, 1<<16)
	case bytes.HasPrefix(magic, []byte("\ufeff")):
		_, _ = r.Discard(len("\ufeff")) // it was peeked
	}
	head, err := r.Peek(r.Size())
	if err != nil && err != io.EOF {
		return err
	}
	line, _, _ := bytes.Cut(head, []byte("\n"))
	if f := form(bytes.TrimSpace(line)); f == jsonDocuments {
		t.read = envelope.Split(r, maxRow)
	} else {
		t.read, t.raw = dump.Lines(r), f == rawLines
	}
	return nil
}

// spool copies Parquet to a temporary file, because it is read from its footer.
func (t *table) spool(r io.Reader) error {
	file, err := os.CreateTemp("", "evctl-*.parquet")
	if err != nil {
		return err
	}
	t.closers = append(t.closers, tempFile{file})
	os.Remove(file.Name()) // where the system allows it, so that a kill leaves no file behind
	size, err := io.Copy(file, r)
	if err != nil {
		return err
	}
	return t.openParquet(file, size)
}

// A tempFile is removed when it is closed.
type tempFile struct{ file *os.File }

func (t tempFile) Close() error {
	defer os.Remove(t.file.Name())
	return t.file.Close()
}

func (t *table) openParquet(file io.ReaderAt, size int64) error {
	footer, err := parquet.Open(file, size, nil)
	if err != nil {
		return fmt.Errorf("parquet: %w", err)
	}
	t.parquet, t.binary = true, map[string]bool{}
	for _, column := range footer.Root.Children {
		leaf := column
		for column.Meaning == parquet.Map && len(leaf.Children) > 0 {
			leaf = leaf.Children[len(leaf.Children)-1]
		}
		t.binary[column.Name] = !leaf.IsGroup() && leaf.Kind() == parquet.Bytes && leaf.Meaning != parquet.Text && leaf.Meaning != parquet.JSON
	}
	t.read, err = records.Parquet(file, size, 0)
	return err
}

// peek returns up to n rows without taking them. It stops early at about maxRow bytes.
func (t *table) peek(n int) [][]byte {
	for size := 0; len(t.ahead) < n && size < maxRow && t.err == nil; {
		var row []byte
		if row, t.err = t.fetch(); t.err == nil {
			t.ahead, size = append(t.ahead, row), size+len(row)
		}
	}
	return t.ahead
}

// next returns the next row, whose bytes stay valid, or io.EOF.
func (t *table) next() (row []byte, err error) {
	t.rows++
	switch {
	case len(t.ahead) > 0:
		row, t.ahead = t.ahead[0], t.ahead[1:]
		return row, nil
	case t.err != nil:
		return nil, t.err
	}
	return t.fetch()
}

func (t *table) fetch() ([]byte, error) {
	r, err := t.read()
	if len(r.Text) >= maxRow || errors.Is(err, bufio.ErrTooLong) {
		err = fmt.Errorf("a row exceeds the limit of %d bytes", maxRow)
	}
	if !t.raw {
		r.Text = bytes.TrimSuffix(r.Text, []byte("\r"))
	}
	n := len(r.Text)
	if n >= len(t.slab) {
		t.slab = make([]byte, max(n, slabBytes))
	}
	row := t.slab[:n:n]
	t.slab = t.slab[copy(row, r.Text):]
	return row, err
}

// at adds the number of the latest row to an error.
func (t *table) at(err error) error {
	if err == nil || err == io.EOF {
		return err
	}
	return fmt.Errorf("row %d: %w", t.rows, err)
}

func (t *table) Close() error {
	for _, c := range slices.Backward(t.closers) {
		c.Close() // reading has reported the errors
	}
	return nil
}
