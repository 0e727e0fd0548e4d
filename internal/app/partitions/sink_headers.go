package partitions

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// The values of [Partition.HeaderConverter].
const (
	SimpleConverter = "simple" // SimpleHeaderConverter, the default, parses numbers and times
	StringConverter = "string"
	BytesConverter  = "bytes" // ByteArrayConverter gives base64 in a column of text
)

// HeaderConverters lists the values of [Partition.HeaderConverter].
func HeaderConverters() []string { return []string{SimpleConverter, StringConverter, BytesConverter} }

// ConverterHint is the remedy for a file that lacks [Converter].
const ConverterHint = "pass --header-converter with the sink's header.converter: simple (Kafka Connect's default), string or bytes"

// A headerColumn reads the headers of a sink's rows. It undoes only a converter that the user has
// stated, because a producer may itself send base64, or a wrong attribute.
type headerColumn struct {
	table            *table
	converter        string
	typed            bool // the file's schema tells text from bytes
	learned, encoded bool
	lacks            Parts // of the rows so far
}

// read returns the headers in a cell of the table's latest row.
func (c *headerColumn) read(cell []byte) ([]kafka.Header, error) {
	headers, err := c.stored(cell)
	if err != nil || c.typed || c.converter == StringConverter {
		return headers, err
	}
	if !c.learned && slices.ContainsFunc(headers, func(h kafka.Header) bool { return len(h.Value) > 0 }) {
		c.learned, c.encoded = true, c.allBase64(headers)
	}
	version := attribute(headers, "ce_specversion")
	switch parsed := version != nil && string(version.Value) == "1"; {
	case c.encoded && c.converter == BytesConverter:
		return headers, decodeValues(headers)
	case parsed && c.converter == SimpleConverter:
		version.Value, c.lacks = []byte("1.0"), c.lacks|Attributes
		restoreTime(attribute(headers, "ce_time"))
	case parsed || c.encoded && c.converter == "":
		c.lacks |= Converter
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

// allBase64 reports whether the values of a row and of the next ones are valid base64. A file has one converter.
func (c *headerColumn) allBase64(headers []kafka.Header) bool {
	rows := c.table.sample("")
	for n := 0; decodeValues(slices.Clone(headers)) == nil; n++ {
		row, more := rows(n)
		if !more {
			return true
		}
		headers, _ = c.stored(headerCell(row)) // reading the row reports the error
	}
	return false
}

func decodeValues(headers []kafka.Header) error {
	for i, h := range headers {
		if decoded, err := fromBase64(h.Value); err != nil {
			return fmt.Errorf("the header %.40q is not base64; check --header-converter", h.Key)
		} else if len(decoded) > 0 {
			headers[i].Value = decoded
		}
	}
	return nil
}

// attribute returns the header of a CloudEvent's attribute, or nil.
func attribute(headers []kafka.Header, name string) *kafka.Header {
	for i, h := range headers {
		if strings.EqualFold(strings.Replace(h.Key, "-", "_", 1), name) {
			return &headers[i]
		}
	}
	return nil
}

// restoreTime undoes the default converter, which turns a time with milliseconds into a number, or at midnight into a date.
func restoreTime(h *kafka.Header) {
	if h == nil {
		return
	}
	at, err := time.Parse(time.DateOnly, string(h.Value))
	if millis, noNumber := strconv.ParseInt(string(h.Value), 10, 64); noNumber == nil {
		at, err = time.UnixMilli(millis), nil
	}
	if err == nil {
		h.Value = at.UTC().AppendFormat(nil, "2006-01-02T15:04:05.000Z")
	}
}
