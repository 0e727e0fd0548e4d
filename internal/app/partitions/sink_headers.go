package partitions

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// The values of [Partition.HeaderConverter].
const (
	simpleConverter = "simple" // SimpleHeaderConverter, the default, parses numbers and times
	stringConverter = "string"
	bytesConverter  = "bytes" // ByteArrayConverter gives base64 in a column of text
)

// HeaderConverters lists the values of [Partition.HeaderConverter].
func HeaderConverters() []string { return []string{simpleConverter, stringConverter, bytesConverter} }

// ConverterHint returns the remedy for a file that lacks [Converter].
func (p *Partition) ConverterHint() string {
	if p.HeaderConverter != "" {
		return "ce_specversion contradicts --header-converter " + p.HeaderConverter + ": look up header.converter in the sink's configuration; if it has changed, read the files of each setting in a separate run"
	}
	return "pass --header-converter as header.converter is set for the sink or its worker: string, bytes, or simple if neither sets it"
}

// PlainHeaders describes a file that lacks [Base64].
const PlainHeaders = "some headers are not base64, and were not decoded: a transform has inserted them, or --header-converter bytes is wrong"

// A headerColumn reads the headers of a sink's rows. It undoes only a converter that the user has
// stated, because a producer may itself send base64, or a wrong attribute.
type headerColumn struct {
	table     *table
	converter string
	typed     bool  // the file's schema tells text from bytes
	lacks     Parts // of the rows so far
}

// read returns the headers in a cell.
func (c *headerColumn) read(cell []byte) ([]kafka.Header, error) {
	headers, err := c.stored(cell)
	if err != nil || c.typed {
		return headers, err
	}
	switch stored := string(attribute(headers, "ce_specversion").Value); {
	case !c.explains(stored, headers), c.converter == "" && slices.ContainsFunc(headers, mayBeEncoded):
		c.lacks |= Converter
	case c.converter == bytesConverter:
		restoreVersion(headers)
		c.decode(headers)
	case c.converter == simpleConverter && stored == "1":
		c.lacks |= Attributes
		restoreVersion(headers)
		restoreTime(attribute(headers, "ce_time"))
	}
	return headers, nil
}

// explains reports whether the stated converter accounts for a stored ce_specversion.
func (c *headerColumn) explains(version string, headers []kafka.Header) bool {
	switch {
	case version == "MS4w": // 1.0 in base64
		return c.converter == bytesConverter
	case c.converter == bytesConverter && (version == "1" || version == "1.0"): // a transform may insert the version, but not the id
		id, err := fromBase64(attribute(headers, "ce_id").Value)
		return err == nil && len(id) > 0 && utf8.Valid(id)
	}
	return version != "1" || c.converter != ""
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

func mayBeEncoded(h kafka.Header) bool {
	decoded, err := fromBase64(h.Value)
	return err == nil && len(decoded) > 0
}

// decode takes each value alone, because a transform such as InsertHeader adds text behind the converter.
func (c *headerColumn) decode(headers []kafka.Header) {
	for i, h := range headers {
		if decoded, err := fromBase64(h.Value); err != nil {
			c.lacks |= Base64
		} else if len(decoded) > 0 {
			headers[i].Value = decoded
		}
	}
}

// attribute returns the header of a CloudEvent's attribute, or an empty one.
func attribute(headers []kafka.Header, name string) *kafka.Header {
	for i, h := range headers {
		if isAttribute(h, name) {
			return &headers[i]
		}
	}
	return &kafka.Header{}
}

func isAttribute(h kafka.Header, name string) bool {
	return strings.EqualFold(strings.Replace(h.Key, "-", "_", 1), name)
}

// restoreVersion undoes the default converter and InsertHeader, which both parse 1.0 into 1.
// A repeat takes the value before it, so that it cannot hide a producer's wrong version.
func restoreVersion(headers []kafka.Header) {
	version := []byte("1.0")
	for i, h := range headers {
		switch {
		case !isAttribute(h, "ce_specversion"):
		case string(h.Value) == "1":
			headers[i].Value = version
		default:
			version = h.Value
		}
	}
}

// restoreTime undoes the default converter, which turns a time with milliseconds into a number, or at midnight into a date.
func restoreTime(h *kafka.Header) {
	at, err := time.Parse(time.DateOnly, string(h.Value))
	if millis, noNumber := strconv.ParseInt(string(h.Value), 10, 64); noNumber == nil {
		at, err = time.UnixMilli(millis), nil
	}
	if err == nil {
		h.Value = at.UTC().AppendFormat(nil, "2006-01-02T15:04:05.000Z")
	}
}
