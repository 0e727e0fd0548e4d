package partitions

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"

	"github.com/evctl/evctl/internal/kafka"
)

// csvColumns says where the fields stand in Aiven's CSV, which has no header row and any order
// of fields. Offset and timestamp are -1 if absent. Any other cell holds headers or the key.
type csvColumns struct {
	count, value, offset, timestamp int
	has, doubt                      Parts
}

// csvColumnsOf tells the fields by their form: the offset starts at that in the file's name, another
// number is the timestamp, and headers end with a semicolon. Of two other cells, the value is that with
// an event's id, or else the longer. That is in doubt unless only the longer looks like a value.
func csvColumnsOf(sample [][]byte, first int64) csvColumns {
	c := csvColumns{count: 1, offset: -1, timestamp: -1}
	if len(sample) == 0 {
		return c
	}
	start := csvCells(sample[0])
	c.count = len(start)
	type column struct {
		size                   int
		text, likeValue, event bool
	}
	columns := make([]column, c.count)
	for _, row := range sample {
		for i, cell := range csvCells(row) {
			if isHeaders(cell) {
				c.has |= Headers
			} else if i < c.count {
				k := &columns[i]
				if k.size, k.text = k.size+len(cell), k.text || len(bytes.Trim(cell, digits)) > 0; k.text && !k.likeValue {
					b, _ := csvValue(cell) // reading the row reports the error
					k.likeValue, k.event = looksLikeValue(b), looksLikeValue(b) && bytes.Contains(b, []byte(`"event_id"`))
				}
			}
		}
	}
	for i, cell := range start {
		switch {
		case columns[i].text || columns[i].size == 0:
			continue
		case c.offset < 0 && string(cell) == strconv.FormatInt(first, 10):
			c.offset, c.has = i, c.has|Offsets
		default:
			c.timestamp, c.has = i, c.has|Times
		}
		columns[i] = column{size: -1}
	}
	if c.value = slices.IndexFunc(columns, func(k column) bool { return k.event }); c.value < 0 {
		c.value = slices.Index(columns, slices.MaxFunc(columns, func(a, b column) int { return a.size - b.size }))
	}
	value := columns[c.value]
	for i, key := range columns {
		if i == c.value || !key.text {
			continue
		}
		if c.has |= Keys; key.event || !value.event && (key.likeValue || !value.likeValue) {
			c.doubt = Encoding
		}
	}
	return c
}

func csvValue(cell []byte) ([]byte, error) {
	if bytes.HasPrefix(cell, []byte("{")) {
		return cell, nil
	}
	return fromBase64(cell)
}

// csvCells splits a row. The sink quotes nothing, so a JSON value that is not encoded is one cell.
func csvCells(row []byte) [][]byte {
	row, comma := bytes.TrimSuffix(row, []byte("\r")), []byte(",")
	open, end := bytes.IndexByte(row, '{'), bytes.LastIndexByte(row, '}')
	if open < 0 || end < open || open > 0 && row[open-1] != ',' || end+1 < len(row) && row[end+1] != ',' {
		return bytes.Split(row, comma)
	}
	cells := bytes.Split(row[:open], comma)
	cells[len(cells)-1] = row[open : end+1]
	return append(cells, bytes.Split(row[end+1:], comma)[1:]...)
}

func isHeaders(cell []byte) bool { return bytes.HasSuffix(cell, []byte(";")) }

// record reads a row. The sink writes null and empty alike, and both are read as null.
func (c csvColumns) record(row []byte) (record kafka.Record, err error) {
	cells := csvCells(row)
	if len(cells) != c.count {
		return record, fmt.Errorf("got %d cells, but the first row has %d", len(cells), c.count)
	}
	for i, cell := range cells {
		switch {
		case i == c.value:
			record.Value, err = csvValue(cell)
		case i == c.offset:
			record.Offset, err = parseOffset(cell)
		case i == c.timestamp:
			record.Time, err = parseTimestamp(cell)
		case isHeaders(cell):
			record.Headers, err = csvHeaders(cell)
		case len(cell) > 0:
			record.Key, err = fromBase64(cell)
		}
		if err != nil {
			return record, fmt.Errorf("cell %d: %w", i+1, err)
		}
	}
	return record, nil
}

// csvHeaders reads NAME:VALUE; for each header, both in base64.
func csvHeaders(cell []byte) (headers []kafka.Header, err error) {
	for pair := range bytes.SplitSeq(cell[:len(cell)-1], []byte(";")) {
		name, value, _ := bytes.Cut(pair, []byte(":"))
		if name, err = fromBase64(name); err != nil {
			return nil, err
		}
		if value, err = fromBase64(value); err != nil {
			return nil, err
		}
		headers = append(headers, kafka.Header{Key: string(name), Value: append([]byte{}, value...)})
	}
	return headers, nil
}

func fromBase64(cell []byte) ([]byte, error) { return base64.StdEncoding.AppendDecode(nil, cell) }
