package partitions

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A headerColumn reads the headers of a sink's rows.
type headerColumn struct {
	table    *table
	settings HeaderSettings
	typed    bool // the file's schema tells text from bytes
	exact    bool // the file has the values' bytes, whatever the converter

	// Of the rows so far:
	parsed bool
	doubt  Doubt
}

// read sets a record's headers from a cell, which is nil in a file without headers.
func (c *headerColumn) read(r *kafka.Record, cell []byte) (err error) {
	if r.Headers, err = c.stored(cell); err != nil || cell == nil {
		return err
	}
	c.restore(r)
	return nil
}

// restore turns a record's stored headers into the producer's.
func (c *headerColumn) restore(r *kafka.Record) {
	s := c.settings
	if s.removeSinkOnly(r); c.typed {
		c.doubt = c.doubt.or(s.doubtOfMap(r.Headers))
		return
	}
	if c.doubt = c.doubt.or(s.removeInserted(r)); c.exact {
		c.doubt = c.doubt.or(s.doubtOfRepeats(r.Headers))
		return
	}
	parsed, doubt := s.undo(r.Headers)
	c.parsed, c.doubt = c.parsed || parsed, c.doubt.or(doubt)
}

// describe completes the description of a file.
func (c *headerColumn) describe(about About) About {
	about.Doubt = c.doubt
	if c.parsed {
		about.Lacks |= Attributes
	}
	return about
}

// headerCell returns the headers of a row, which is a record or else the cell itself.
func headerCell(row []byte) []byte {
	if bytes.HasPrefix(row, []byte("{")) {
		return member(row, "headers")
	}
	return row
}

// stored reads [{key, value}], or a map.
func (c *headerColumn) stored(cell []byte) (headers []kafka.Header, err error) {
	add := func(name string, value []byte) {
		headers = append(headers, kafka.Header{Key: name, Value: c.table.cell("headers", value)})
	}
	if bytes.HasPrefix(cell, []byte("{")) {
		err = jsondoc.EachMember(cell, add)
		return headers, err
	}
	var list []struct {
		Key   string
		Value json.RawMessage
	}
	if len(cell) > 0 && json.Unmarshal(cell, &list) != nil {
		return nil, errors.New("the headers are not a list of {key, value}")
	}
	for _, h := range list {
		add(h.Key, h.Value)
	}
	return headers, nil
}
