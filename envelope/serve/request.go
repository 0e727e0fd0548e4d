package serve

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl/envelope"
)

// A record holds the arguments of a RecordValidator or a KeyedValidator.
type record struct {
	topic   string
	keyed   bool // the request gives a key, or says that there is none
	key     []byte
	headers []envelope.Header
	value   []byte
}

// parseRecord reads a record whose topic, key and headers are query parameters.
func parseRecord(query string, value []byte) (record, error) {
	parameters, err := url.ParseQuery(query)
	if err != nil {
		return record{}, fmt.Errorf("query: %w: percent-encode the values", err)
	}
	r := record{value: value}
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		values := parameters[name]
		key, isHeader := strings.CutPrefix(name, "header.")
		switch {
		case isHeader:
			for _, v := range values {
				r.headers = append(r.headers, envelope.Header{Key: key, Value: []byte(v)})
			}
		case name != "topic" && name != "key":
			return record{}, fmt.Errorf("unknown query parameter %.64q, want topic, key or header.KEY", name)
		case len(values) > 1:
			return record{}, fmt.Errorf("duplicate query parameter %q", name)
		case name == "key":
			r.keyed, r.key = true, []byte(values[0])
		default:
			r.topic = values[0]
		}
	}
	return r, nil
}

type batchSizeError struct{}

func (batchSizeError) Error() string {
	return fmt.Sprintf("the batch exceeds the limit of %d records: split it", maxBatchRecords)
}

// parseBatch reads {"records": [{"topic": …, "key": …, "headers": [{"key": …, "value": …}], "value": …}]}.
func parseBatch(body []byte) ([]record, error) {
	body = bytes.TrimPrefix(body, []byte("\ufeff"))
	d := batchDecoder{json.NewDecoder(bytes.NewReader(body))}
	var records []record
	addRecord := func() error {
		if len(records) == maxBatchRecords {
			return batchSizeError{}
		}
		r, err := d.record()
		records = append(records, r)
		return err
	}
	if err := d.object(member{name: "records", read: d.array(addRecord)}); err != nil {
		return nil, fmt.Errorf("batch: %w", err)
	}
	if _, err := d.Token(); err != io.EOF {
		return nil, errors.New("batch: unexpected text after the object")
	}
	return records, nil
}

// A batchDecoder refuses unknown, duplicate and missing members. With json.Unmarshal,
// a record without a value would pass as a tombstone, and a duplicate would hide a value.
type batchDecoder struct{ *json.Decoder }

// A member is one that an object may have.
type member struct {
	name     string
	optional bool
	read     func() error
	seen     bool
}

func (d batchDecoder) record() (r record, err error) {
	addHeader := func() error {
		h, err := d.header()
		r.headers = append(r.headers, h)
		return err
	}
	readKey := func() error {
		r.keyed = true
		return d.scalar(&r.key, "a base64 string, or null for a record without a key")()
	}
	err = d.object(
		member{name: "topic", optional: true, read: d.scalar(&r.topic, "a string")},
		member{name: "key", optional: true, read: readKey},
		member{name: "headers", optional: true, read: d.array(addHeader)},
		member{name: "value", read: d.scalar(&r.value, "a base64 string, or null for a tombstone")},
	)
	return r, err
}

func (d batchDecoder) header() (h envelope.Header, err error) {
	err = d.object(
		member{name: "key", read: d.scalar(&h.Key, "a string")},
		member{name: "value", read: d.scalar(&h.Value, "a base64 string or null")},
	)
	return h, err
}

func (d batchDecoder) object(members ...member) error {
	if err := d.expect('{'); err != nil {
		return err
	}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return err
		}
		i := slices.IndexFunc(members, func(m member) bool { return m.name == name })
		if i < 0 {
			return fmt.Errorf("unknown member %.64q, want %s", name, namesOf(members))
		}
		if members[i].seen {
			return fmt.Errorf("duplicate member %q", name)
		}
		members[i].seen = true
		if err := members[i].read(); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	for _, m := range members {
		if !m.seen && !m.optional {
			return fmt.Errorf("missing member %q", m.name)
		}
	}
	return d.expect('}')
}

func namesOf(members []member) string {
	var names []string
	for _, m := range members {
		names = append(names, m.name)
	}
	return strings.Join(names, " or ")
}

// array returns a function that reads an array, each item with readItem. Like
// many encoders, it takes null for an empty array.
func (d batchDecoder) array(readItem func() error) func() error {
	return func() error {
		token, err := d.Token()
		if err != nil || token == nil {
			return err
		}
		if token != json.Delim('[') {
			return errors.New("want an array")
		}
		for i := 0; d.More(); i++ {
			if err := readItem(); err != nil {
				return fmt.Errorf("index %d: %w", i, err)
			}
		}
		return d.expect(']')
	}
}

// scalar returns a function that reads the next value into target.
func (d batchDecoder) scalar(target any, want string) func() error {
	return func() error {
		err := d.Decode(target)
		if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			return fmt.Errorf("found a JSON %.64s, want %s", mismatch.Value, want)
		}
		if err != nil {
			return fmt.Errorf("%w, want %s", err, want)
		}
		return nil
	}
}

func (d batchDecoder) expect(delimiter json.Delim) error {
	offset := d.InputOffset()
	token, err := d.Token()
	if err != nil || token != delimiter {
		return fmt.Errorf("want %q after byte %d", delimiter, offset)
	}
	return nil
}
