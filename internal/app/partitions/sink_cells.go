package partitions

import (
	"bytes"
	"encoding/json"
)

// sampleRows are read to learn the form of a file.
const sampleRows = 1000

// cell returns the bytes that a JSON value of a column stands for: nil for null, the
// content of a string, and else the JSON itself.
func (t *table) cell(column string, text []byte) []byte {
	if t.raw {
		return text
	} else if isNull(text) {
		return nil
	} else if text[0] != '"' {
		return text
	}
	var s string
	if json.Unmarshal(text, &s) != nil {
		return text
	}
	if t.binary[column] || t.encoded[column] {
		if b, err := fromBase64([]byte(s)); err == nil {
			return append([]byte{}, b...)
		}
	}
	return []byte(s)
}

func isNull(text []byte) bool { return len(text) == 0 || string(text) == "null" }

func (t *table) isJSON() bool { return t.binary == nil && !t.raw }

// A sample returns a column's cell in row n, from 0, or false behind the rows that were read ahead.
type sample func(n int) (text []byte, ok bool)

// sample takes the cells from the first rows. With a name, a cell is that member of the row.
func (t *table) sample(name string) sample {
	return func(n int) ([]byte, bool) {
		rows := t.peek(min(n+1, sampleRows))
		if n >= len(rows) {
			return nil, false
		} else if name != "" {
			return member(rows[n], name), true
		}
		return rows[n], true
	}
}

// learn decides whether the strings of a column are base64, as JSON has no type for bytes. A sink
// writes all rows alike, so one row that fits decides. It returns [Encoding] if no row does.
func (t *table) learn(column string, cells sample, fits func(n int, b []byte) bool) (lacks Parts) {
	encoded := false
	for n := 0; t.isJSON(); n++ {
		text, ok := cells(n)
		if !ok {
			break
		}
		if content := t.cell(column, text); len(content) > 0 {
			decoded, err := fromBase64(content)
			if text[0] != '"' || err != nil || fits(n, content) {
				return 0
			}
			encoded, lacks = encoded || fits(n, decoded), Encoding
		}
	}
	if t.encoded[column] = encoded; encoded {
		return 0
	}
	return lacks
}

// learnValues is learn for values, and returns what they lack.
func (t *table) learnValues(column string, cells sample) Parts {
	if !t.isJSON() {
		return 0
	}
	return Form | t.learn(column, cells, func(_ int, b []byte) bool { return looksLikeValue(b) })
}

// looksLikeValue recognizes an object, and a value behind a wire header.
func looksLikeValue(b []byte) bool { return len(b) > 0 && (b[0] == '{' || b[0] < ' ') }

// learnKeys is learn for keys. A key fits if its value contains it, as an event has its aggregate's id.
// A key that the sink has decoded into a number or a record cannot be encoded again.
func (t *table) learnKeys(column string, cells sample, value func(n int) []byte) Parts {
	for n := 0; !t.raw; n++ {
		if text, ok := cells(n); !ok || bytes.HasPrefix(text, []byte(`"`)) {
			break
		} else if !isNull(text) {
			return Encoding
		}
	}
	return t.learn(column, cells, func(n int, key []byte) bool {
		const distinct = 4 // bytes; fewer occur by chance
		return bytes.Contains(value(n), []byte(`"`+string(key)+`"`)) || len(key) >= distinct && bytes.Contains(value(n), key)
	})
}

// isBare reports whether the rows are JSON objects or records, by the first of them.
func (t *table) isBare() bool {
	first := t.peek(1)
	return !t.raw && len(first) > 0 && bytes.HasPrefix(first[0], []byte("{"))
}
