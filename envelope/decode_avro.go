//go:build !evctl_json_only

package envelope

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/envelope/internal/ascii"
	"github.com/evctl/evctl/envelope/internal/eventjson"
	"github.com/evctl/evctl/internal/schema/avro"
)

// describeAvro describes a schema that has compiled.
func describeAvro(schema *evctl.Schema) *description {
	parsed, _ := avro.Parse(schema)
	root := parsed.Root
	scanner := &avroScanner{}
	event := &eventCodec{scan: scanner.scan, nested: map[string]*codec{}}
	event.toJSON = func(data []byte) ([]byte, error) { return eventjson.Datum(data, root) }
	for _, f := range root.Fields {
		index := fieldIndex(f.Name)
		if index >= 0 {
			event.declared |= 1 << index
		}
		field := newAvroField(index, f.Type)
		field.addNested(event.nested)
		scanner.fields = append(scanner.fields, field)
	}
	if !event.declared.has(namingFields) {
		event = nil
	}
	return &description{model: root, typeID: avroTypeID(root), event: event}
}

// uncheckedAvro returns a codec for bytes that need no check of their own.
func uncheckedAvro(described func() *description) *codec {
	return &codec{check: func([]byte, bool) *fault.Fault { return nil }, format: evctl.Avro, described: described}
}

// avroTypeID hashes the structure of a type. The names of types are left out, because a
// copy inside an event's schema often has another name or namespace.
func avroTypeID(root *avro.Type) []byte {
	hash := sha256.New()
	numbers := map[*avro.Type]int{}
	var visit func(t *avro.Type)
	visit = func(t *avro.Type) {
		if n, ok := numbers[t]; ok {
			fmt.Fprintf(hash, "#%d", n)
			return
		}
		if t.Name != "" {
			numbers[t] = len(numbers)
		}
		fmt.Fprintf(hash, "(%v %d %q %s %d", t.Kind, t.Size, t.Symbols, t.Logical.Name, t.Logical.Scale)
		for _, f := range t.Fields {
			fmt.Fprintf(hash, "%q", f.Name)
			visit(f.Type)
		}
		for _, branch := range t.Branches {
			visit(branch)
		}
		if t.Items != nil {
			visit(t.Items)
		}
		fmt.Fprint(hash, ")")
	}
	visit(root)
	return hash.Sum(nil)
}

// An avroField is a field of an event's record, or one branch of such a field.
type avroField struct {
	index    int // in the envelope; -1 for another field
	form     fieldForm
	of       *avro.Type
	branches []avroField

	limit  int64                                 // of a number
	typeID []byte                                // of a nested payload
	toJSON func(out, data []byte) ([]byte, bool) // likewise
}

func newAvroField(index int, t *avro.Type) avroField {
	f := avroField{index: index, of: t}
	for _, branch := range t.Branches {
		f.branches = append(f.branches, newAvroField(index, branch))
	}
	isInteger := t.Kind == avro.Int || t.Kind == avro.Long
	switch {
	case t.Kind == avro.Null:
		f.form = formNull
	case index < 0:
	case countFields.has(1 << index):
		if isInteger && t.Logical.Name == "" {
			f.form, f.limit = formNumber, math.MaxInt64
		}
	case t.Kind == avro.String:
		f.form = formText
	case index == occurredAt && t.Logical.Name == "timestamp-millis":
		f.form, f.limit = formNumber, lastSecond*1e3
	case index == occurredAt && t.Logical.Name == "timestamp-micros":
		f.form, f.limit = formNumber, lastSecond*1e6
	case index == payload && t.Kind == avro.Bytes:
		f.form = formBytes
	case index == payload && t.Kind == avro.Record:
		f.form, f.typeID = formNested, avroTypeID(t)
		f.toJSON = func(out, data []byte) ([]byte, bool) {
			out, rest, err := eventjson.AppendValue(out, data, t)
			return out, err == nil && len(rest) == 0
		}
	}
	return f
}

// addNested fills eventCodec.nested.
func (f *avroField) addNested(nested map[string]*codec) {
	for _, branch := range f.branches {
		branch.addNested(nested)
	}
	if f.form == formNested {
		d := &description{model: f.of, typeID: f.typeID}
		nested[string(f.typeID)] = uncheckedAvro(func() *description { return d })
	}
}

// An avroScanner finds the envelope's fields in a datum. It does not check a nested payload.
type avroScanner struct {
	fields  []avroField
	buffers bufferPool
}

func (s *avroScanner) scan(data []byte) (found eventFields) {
	at, regular := 0, true
	for i := range s.fields {
		f := &s.fields[i]
		if f.branches != nil {
			branch, end := avroLong(data, at)
			if end < 0 || branch < 0 || branch >= int64(len(f.branches)) {
				return found
			}
			f, at = &f.branches[branch], end
		}
		switch f.form {
		case formText, formBytes:
			size, begin := avroLong(data, at)
			if begin < 0 || size < 0 || size > int64(len(data)-begin) {
				return found
			}
			at = begin + int(size)
			found.setSpan(f.index, begin, at)
			if f.form == formText {
				found.texts |= 1 << f.index
				regular = regular && (ascii.Within(data, begin, at) || utf8.Valid(data[begin:at]))
			}
		case formNumber:
			var n int64
			n, at = avroLong(data, at)
			regular = found.setNumber(f.index, n, f.limit) && regular
		case formNested:
			begin := at
			at = len(data)
			if i < len(s.fields)-1 {
				at = s.skip(f.of, data, begin)
			}
			found.setSpan(payload, begin, max(begin, at))
			found.payloadType, found.payloadJSON = f.typeID, f.toJSON
		case formOther:
			at, regular = s.skip(f.of, data, at), false
		}
		if at < 0 {
			return found
		}
	}
	found.regular = regular && at == len(data)
	return found
}

// skip returns the offset behind a value, or -1.
func (s *avroScanner) skip(t *avro.Type, data []byte, at int) int {
	buffer := s.buffers.get()
	defer s.buffers.Put(buffer)
	text, rest, err := eventjson.AppendValue(*buffer, data[at:], t)
	if err != nil {
		return -1
	}
	*buffer = text
	return len(data) - len(rest)
}

// avroLong reads a zigzag varint. end is -1 if there is none.
func avroLong(data []byte, at int) (n int64, end int) {
	if at < len(data) && data[at] < 0x80 {
		u := int64(data[at])
		return u>>1 ^ -(u & 1), at + 1
	}
	n, size := binary.Varint(data[at:])
	if size <= 0 {
		return 0, -1
	}
	return n, at + size
}
