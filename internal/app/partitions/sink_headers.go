package partitions

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A headerColumn reads the headers of a sink's rows, and undoes Connect's header.converter as far as the file shows
// which one it was. ByteArrayConverter gives base64 in a column of text. The default parses numbers and times.
type headerColumn struct {
	table            *table
	learned, encoded bool
	lacks            Parts // of the rows so far
}

// read returns the headers in a cell of the table's latest row.
func (c *headerColumn) read(cell []byte) ([]kafka.Header, error) {
	headers, err := c.stored(cell)
	if err != nil || c.table.binary["headers"] {
		return headers, err
	}
	if !c.learned && slices.ContainsFunc(headers, func(h kafka.Header) bool { return len(h.Value) > 0 }) {
		c.learn(headers)
	}
	if !c.encoded {
		c.restoreAttributes(headers)
		return headers, nil
	}
	for i, h := range headers {
		if decoded, err := fromBase64(h.Value); err != nil {
			c.lacks |= Encoding
		} else if len(decoded) > 0 {
			headers[i].Value = decoded
		}
	}
	return headers, nil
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

// learn decides by a row and the next ones whether the values are base64. All must be valid, and those of one name must
// decode to text. A short word may do so by chance, and padded bytes may be the producer's own base64: both leave a doubt.
func (c *headerColumn) learn(headers []kafka.Header) {
	type evidence struct{ binary, padded, long bool }
	names, rows := map[string]evidence{}, c.table.sample("")
	c.learned = true
	for n, more := 0, true; more; n++ {
		for _, h := range headers {
			decoded, err := fromBase64(h.Value)
			if err != nil {
				return
			} else if e := names[h.Key]; len(decoded) > 0 {
				e.binary = e.binary || bytes.ContainsFunc(decoded, func(r rune) bool { return r < ' ' || r > '~' })
				e.padded, e.long = e.padded || len(decoded)%3 != 0, e.long || len(decoded) > 3
				names[h.Key] = e
			}
		}
		var row []byte
		row, more = rows(n)
		headers, _ = c.stored(headerCell(row)) // reading the row reports the error
	}
	doubt := false
	for _, e := range names {
		c.encoded, doubt = c.encoded || !e.binary && (e.padded || e.long), doubt || !e.binary || e.padded
	}
	if doubt && !c.encoded {
		c.lacks |= Encoding
	}
}

// restoreAttributes mends a CloudEvent behind the default converter, which turns the specversion 1.0
// into 1, and a time with milliseconds into a number, or at midnight into a date.
func (c *headerColumn) restoreAttributes(headers []kafka.Header) {
	find := func(name string) int {
		return slices.IndexFunc(headers, func(h kafka.Header) bool { return strings.EqualFold(strings.Replace(h.Key, "-", "_", 1), name) })
	}
	version := find("ce_specversion")
	if version < 0 || string(headers[version].Value) != "1" {
		return
	}
	headers[version].Value, c.lacks = []byte("1.0"), c.lacks|Attributes
	if i := find("ce_time"); i >= 0 {
		at, err := time.Parse(time.DateOnly, string(headers[i].Value))
		if millis, noNumber := strconv.ParseInt(string(headers[i].Value), 10, 64); noNumber == nil {
			at, err = time.UnixMilli(millis), nil
		}
		if err == nil {
			headers[i].Value = at.UTC().AppendFormat(nil, "2006-01-02T15:04:05.000Z")
		}
	}
}
