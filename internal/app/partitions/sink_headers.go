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

	// Of the rows so far:
	parsed bool
	doubt  Doubt
}

// read sets a record's headers from a cell, which is nil in a file without headers.
func (c *headerColumn) read(r *kafka.Record, cell []byte) (err error) {
	if r.Headers, err = c.stored(cell); err != nil || cell == nil {
		return err
	}
	c.settings.removeSinkOnly(r)
	parsed, doubt := false, Doubt{}
	if c.typed {
		doubt = c.settings.doubtOfMap(r.Headers)
	} else {
		parsed, doubt = c.settings.undo(r)
	}
	c.parsed, c.doubt = c.parsed || parsed, c.doubt.or(doubt)
	return nil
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
