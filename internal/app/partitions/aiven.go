package partitions

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// aivenFields returns the fields that the sink can write, each with its part of a record.
func aivenFields() map[string]Parts {
	return map[string]Parts{"value": 0, "key": Keys, "offset": Offsets, "timestamp": Times, "headers": Headers}
}

type aivenRows struct {
	*table
	lacks   Parts
	headers headerColumn
	bare    bool
	decode  func(row []byte) (kafka.Record, error)
}

func openAiven(p *Partition, f File) (rows, error) {
	t, err := openTable(p.bucket, f.Object, aivenForm)
	if err != nil {
		return nil, err
	}
	r := &aivenRows{table: t, headers: headerColumn{table: t, settings: p.Headers, typed: t.binary != nil, exact: t.raw}, lacks: Offsets | Times | Keys | Headers}
	if t.raw {
		columns := csvColumnsOf(t.peek(sampleRows), f.First)
		r.lacks = r.lacks&^columns.has | columns.doubt
		r.decode = func(row []byte) (kafka.Record, error) {
			record, err := columns.record(row)
			if err == nil && (record.Headers != nil || r.lacks&Headers == 0) {
				r.headers.restore(&record)
			}
			return record, err
		}
		return r, nil
	}
	if err := r.learnFields(); err != nil {
		t.Close()
		return nil, err
	}
	return r, nil
}

// aivenForm tells JSON from CSV, whose first cell may be a value that is not encoded.
func aivenForm(line []byte) textForm {
	if i := bytes.LastIndexByte(line, '}'); i > 0 && line[0] == '{' && bytes.HasPrefix(line[i+1:], []byte(",")) && json.Valid(line[:i+1]) {
		return rawLines
	}
	if string(line) == "null" || len(line) > 0 && bytes.ContainsAny(line[:1], `{["`) {
		return jsonDocuments
	}
	return rawLines
}

// learnFields decides whether the rows are values, or objects of the sink's fields.
func (r *aivenRows) learnFields() error {
	known, names := aivenFields(), slices.Collect(maps.Keys(r.binary))
	if first := r.peek(1); r.binary == nil && len(first) > 0 {
		_ = jsondoc.EachMember(first[0], func(name string, _ []byte) { names = append(names, name) }) // anything else has no members
	}
	wrapped := len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { _, ok := known[name]; return !ok })
	column := ""
	r.decode = func(row []byte) (kafka.Record, error) { return kafka.Record{Value: r.cell("", row)}, nil }
	if wrapped {
		if !slices.Contains(names, "value") {
			return errors.New("the file has no values: add value to the sink's format.output.fields")
		}
		for _, name := range names {
			r.lacks &^= known[name]
		}
		r.decode, column = r.unwrap, "value"
	}
	if r.lacks&Headers == 0 {
		r.lacks |= Form
	}
	values := r.sample(column)
	r.bare = !wrapped && r.isBare()
	if r.lacks |= r.learnValues(column, values); r.lacks&Keys == 0 {
		r.lacks |= r.learnKeys("key", r.sample("key"), func(n int) []byte { text, _ := values(n); return r.cell(column, text) })
	}
	for n := 0; r.binary != nil && r.lacks&Bytes == 0; n++ {
		if text, ok := values(n); !ok {
			break
		} else if bytes.HasPrefix(text, []byte("{")) {
			r.lacks |= Bytes
		}
	}
	return nil
}

func (r *aivenRows) about() About { return r.headers.describe(About{Lacks: r.lacks, Bare: r.bare}) }

func (r *aivenRows) next() (record kafka.Record, err error) {
	row, err := r.table.next()
	if err == nil {
		record, err = r.decode(row)
	}
	return record, r.at(err)
}

// unwrap reads an object of the sink's fields. Avro and Parquet leave out those that are null.
func (r *aivenRows) unwrap(row []byte) (record kafka.Record, err error) {
	var key, value, offset, timestamp, headers []byte
	err = jsondoc.EachMember(row, func(name string, text []byte) {
		switch name {
		case "key":
			key = text
		case "value":
			value = text
		case "offset":
			offset = text
		case "timestamp":
			timestamp = text
		case "headers":
			headers = text
		}
	})
	if err != nil || value == nil && r.binary == nil {
		return record, errors.New("want a JSON object with a value, as in the first row")
	}
	record.Key, record.Value = r.cell("key", key), r.cell("value", value)
	if r.lacks&Offsets == 0 {
		if record.Offset, err = parseOffset(offset); err != nil {
			return record, err
		}
	}
	if record.Time, err = parseTimestamp(bytes.Trim(timestamp, `"`)); err != nil {
		return record, err
	}
	err = r.headers.read(&record, headers)
	return record, err
}

func parseOffset(text []byte) (int64, error) {
	offset, err := strconv.ParseUint(string(text), 10, 63)
	if err != nil {
		return 0, fmt.Errorf("%.40q is not an offset", text)
	}
	return int64(offset), nil
}

// parseTimestamp reads milliseconds since 1970, or RFC 3339. A record may have no time.
func parseTimestamp(text []byte) (t time.Time, err error) {
	switch {
	case len(text) == 0 || string(text) == "null":
		return t, nil
	case bytes.ContainsRune(text, 'T'):
		t, err = time.Parse(time.RFC3339, string(text))
	default:
		var millis int64
		millis, err = strconv.ParseInt(string(text), 10, 64)
		t = time.UnixMilli(millis)
	}
	if err != nil {
		return t, fmt.Errorf("%.40q is not a timestamp", text)
	}
	return t, nil
}
