package partitions

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/kafka"
)

// Parts is a set of the parts of a record.
type Parts uint16

// The parts that a sink may leave out.
const (
	Offsets Parts = 1 << iota // Record.Offset is then the file's First plus the row, a lower bound
	Times
	Keys
	Headers
	Bytes      // the value was decoded and written in another form
	Order      // the file takes turns with others, so the order of records across those files is unknown
	Encoding   // the file does not show how its keys or values are encoded, so they may be misread
	Form       // the sink wrote JSON, or headers as text or a map, which may differ from the original
	Attributes // the sink has parsed the headers of a CloudEvent, whose specversion and time were restored
)

// String lists the parts, such as "keys, headers".
func (p Parts) String() string {
	var names []string
	for i, name := range []string{"offsets", "timestamps", "keys", "headers", "original bytes", "order", "known encoding", "exact form", "original attributes"} {
		if p&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// rows are the records of one open file.
type rows interface {
	// next returns io.EOF behind the last record. A record's bytes stay valid.
	next() (kafka.Record, error)
	// about may lack more after each record.
	about() About
	io.Closer
}

// About is what a file says of itself.
type About struct {
	Lacks   Parts
	TopicID string // empty if unknown
	Records int64  // 0 if unknown
	Bare    bool   // each row of the file is a value as it stands, as in a dump
	Doubt   Doubt  // about the headers of the rows so far
}

// A FileError says that a file cannot be read, or not to its end.
type FileError struct {
	Address string
	Err     error
}

func (e *FileError) Error() string { return fmt.Sprintf("%s: %v", e.Address, e.Err) }

// Unwrap returns the cause.
func (e *FileError) Unwrap() error { return e.Err }

// About opens a file and reads no record. The error is a [*FileError].
func (p *Partition) About(f File) (About, error) {
	rows, err := p.layout.open(p, f)
	if err != nil {
		return About{}, &FileError{p.Address(f), err}
	}
	defer rows.Close()
	return rows.about(), nil
}

// A Reader returns the records of a partition in order. It merges overlapping files of the layout [Own] by
// offset, because the later copy of a compacted topic lacks records. A sink may have other records
// at the same offsets, so its files are read one by one, with their repeats.
// It passes over holes: see [Partition.Holes].
type Reader struct {
	partition *Partition
	files     []File // not opened yet
	open      []*cursor
	at        *cursor // of the latest record or error
	next      int64   // offsets before it were returned, or are not wanted
	turns     int64   // the offset behind the files that take turns, as far as they were read
}

// A cursor is the place in one file.
type cursor struct {
	rows   rows
	file   File
	about  About
	row    int64
	record kafka.Record // of that row
	unread bool         // the Reader has not taken record yet
}

// Read reads files of the partition, such as p.Files or those of [Partition.Between],
// from an offset on. Of a file without offsets it returns every record. Close the Reader.
func (p *Partition) Read(files []File, from int64) *Reader {
	return &Reader{partition: p, files: files, next: from, at: &cursor{}}
}

// Next returns the next record, whose bytes stay valid, or io.EOF. Any other error
// is a [*FileError], after which Next goes on without that file.
func (r *Reader) Next() (kafka.Record, error) {
	for {
		if err := r.choose(); err == io.EOF {
			return kafka.Record{}, err
		} else if err != nil {
			return kafka.Record{}, &FileError{r.partition.Address(r.at.file), err}
		}
		c := r.at
		switch c.unread = false; {
		case c.about.Lacks&Order != 0:
			if c.about.Lacks&Offsets != 0 {
				c.record.Offset = r.turns
			}
			r.turns = max(r.turns, c.record.Offset+1)
		case c.about.Lacks&Offsets != 0:
			c.record.Offset = c.file.First + c.row - 1
		case c.record.Offset < r.next:
			continue
		case r.partition.Layout == Own:
			r.next = c.record.Offset + 1
		}
		return c.record, nil
	}
}

// choose goes to the file with the next record.
func (r *Reader) choose() error {
	for {
		var least *cursor
		for i := 0; i < len(r.open); i++ {
			c := r.open[i]
			if err := r.advance(c); err != nil {
				c.rows.Close()
				if r.at, r.open, i = c, slices.Delete(r.open, i, i+1), i-1; err != io.EOF {
					return err
				}
			} else if least == nil || c.record.Offset < least.record.Offset {
				least = c
			}
		}
		switch {
		case least != nil && (len(r.files) == 0 || r.partition.Layout != Own || least.record.Offset < r.files[0].First):
			r.at = least
			return nil
		case len(r.files) == 0:
			return io.EOF
		}
		if err := r.openNext(); err != nil {
			return err
		}
	}
}

// advance gives a cursor an unread record.
func (r *Reader) advance(c *cursor) (err error) {
	if c.unread {
		return nil
	}
	before := c.record.Offset
	switch c.record, err = c.rows.next(); {
	case err == io.EOF && c.row == 0 && r.partition.Layout != Own:
		return errors.New("the file is empty, but a sink names a file by its first record")
	case err != nil:
		return err
	case c.about.Lacks&Offsets == 0 && c.row > 0 && c.record.Offset <= before:
		return fmt.Errorf("row %d: offset %d follows offset %d", c.row+1, c.record.Offset, before)
	}
	c.row, c.unread = c.row+1, true
	now := c.rows.about()
	c.about.Lacks, c.about.Doubt = c.about.Lacks|now.Lacks, now.Doubt
	return nil
}

// openNext opens the next file, if it may hold a wanted record.
func (r *Reader) openNext() (err error) {
	p, c := r.partition, &cursor{file: r.files[0]}
	if r.files = r.files[1:]; c.file.Next != Unknown && c.file.Next <= r.next {
		return nil
	}
	r.at = c
	if c.rows, err = p.layout.open(p, c.file); err == io.EOF {
		return io.ErrUnexpectedEOF
	} else if err != nil {
		return err
	}
	if c.about = c.rows.about(); p.interleaved || c.file.First < r.turns || p.TakesTurns(c.file) {
		c.about.Lacks, r.turns = c.about.Lacks|Order, max(r.turns, c.file.First)
	}
	r.open = append(r.open, c)
	return nil
}

// Place returns the file of the latest record or error, and the record's row in it, from 1.
func (r *Reader) Place() (File, int64) { return r.at.file, r.at.row }

// About describes the file of the latest record.
func (r *Reader) About() About { return r.at.about }

// Close closes the open files.
func (r *Reader) Close() {
	for _, c := range r.open {
		c.rows.Close()
	}
	r.open = nil
}
