// Package avroidl converts Avro IDL, in the protocol and the schema syntax of
// Avro 1.12, to an Avro protocol in JSON with every element on its source line.
//
// The protocol has no messages, and two members that the specification does not
// define: "imports" lists the paths of the import statements, and "schema" is the
// type of the schema declaration. A file in schema syntax is a protocol with an
// empty name. Imports are not read and names are not resolved; see package avro.
package avroidl

import (
	"fmt"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/jsonlayout"
)

// Limits of one file.
const (
	maxBytes = 4 << 20
	maxDepth = 100 // nested types and values
)

// An Error is a text that is not Avro IDL.
type Error struct {
	Line, Column int // from 1, the column in bytes
	Message      string
}

func (e *Error) Error() string { return fmt.Sprintf("%d:%d: %s", e.Line, e.Column, e.Message) }

// ToProtocol converts a text in UTF-8. The error is an [*Error].
func ToProtocol(text []byte) ([]byte, error) {
	if len(text) > maxBytes {
		return nil, &Error{1, 1, fmt.Sprintf("%d bytes are over the limit of %d for one IDL file", len(text), maxBytes)}
	}
	p := &parser{lexer: lexer{text: string(text), line: 1}}
	p.advance()
	protocol := p.file()
	if p.err != nil {
		return nil, p.err
	}
	var w jsonlayout.Writer
	protocol.write(&w)
	if len(w.Bytes()) > jsondoc.MaxBytes {
		return nil, &Error{1, 1, fmt.Sprintf("the file expands to more than the limit of %d bytes", jsondoc.MaxBytes)}
	}
	return append(w.Bytes(), '\n'), nil
}

// A position is a line and a byte column. The zero value means "anywhere".
type position struct{ line, column int }

// A value is a JSON value and the position of its source.
type value struct {
	at      position
	kind    jsondoc.Kind
	text    string // the content of a string, or the literal of another scalar
	items   []*value
	members []member
}

type member struct {
	name  string
	value *value
}

func stringAt(at position, text string) *value {
	if !utf8.ValidString(text) { // a doc comment in another encoding
		text = string([]rune(text))
	}
	return &value{at: at, kind: jsondoc.String, text: text}
}

func objectAt(at position, members ...member) *value {
	return &value{at: at, kind: jsondoc.Object, members: members}
}

func (v *value) add(name string, to *value) { v.members = append(v.members, member{name, to}) }

// write stops once the text is over the size limit of JSON.
func (v *value) write(w *jsonlayout.Writer) {
	if len(w.Bytes()) > jsondoc.MaxBytes {
		return
	}
	w.MoveTo(v.at.line, v.at.column)
	switch v.kind {
	case jsondoc.Object:
		w.Open('{')
		for _, m := range v.members {
			w.MoveTo(m.value.at.line, m.value.at.column-len(m.name)-len(`"":`))
			w.Key(m.name)
			m.value.write(w)
		}
		w.Close('}')
	case jsondoc.Array:
		w.Open('[')
		for _, item := range v.items {
			item.write(w)
		}
		w.Close(']')
	case jsondoc.String:
		w.String(v.text)
	default:
		w.Literal(v.text)
	}
}
