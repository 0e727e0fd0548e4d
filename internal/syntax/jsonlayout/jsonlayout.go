// Package jsonlayout writes JSON whose tokens stand on the lines and columns of
// the text that they were converted from. A position in the JSON is then a
// position in the source, and no source map is needed.
package jsonlayout

import "github.com/evctl/evctl/internal/syntax/jsondoc"

// A Writer builds one JSON text and inserts its commas. The zero value is ready
// for use. Tokens follow each other directly unless [Writer.MoveTo] is called.
type Writer struct {
	text         []byte
	newlines     int
	lineStart    int  // offset of the last line
	line, column int  // where the next token should start
	needComma    bool // a value is complete
}

// MoveTo sets where the next token starts. Lines and byte columns count from 1.
// A position that is already written has no effect.
func (w *Writer) MoveTo(line, column int) { w.line, w.column = line, column }

// Open starts an object or array with its bracket.
func (w *Writer) Open(bracket byte) {
	w.startToken()
	w.text = append(w.text, bracket)
	w.needComma = false
}

// Close ends an object or array directly after its last value.
func (w *Writer) Close(bracket byte) {
	w.text = append(w.text, bracket)
	w.needComma = true
}

// Key writes the name of an object's member.
func (w *Writer) Key(name string) {
	w.String(name)
	w.text = append(w.text, ':')
	w.needComma = false
}

// String writes a string value.
func (w *Writer) String(value string) {
	w.startToken()
	w.text = jsondoc.AppendString(w.text, value)
}

// Literal writes a value that is already JSON on one line.
func (w *Writer) Literal(value string) {
	w.startToken()
	w.text = append(w.text, value...)
}

// Bytes returns the text written so far.
func (w *Writer) Bytes() []byte { return w.text }

func (w *Writer) startToken() {
	if w.needComma {
		w.text = append(w.text, ',')
	}
	w.needComma = true
	for w.newlines+1 < w.line {
		w.text = append(w.text, '\n')
		w.newlines, w.lineStart = w.newlines+1, len(w.text)
	}
	for w.newlines+1 == w.line && len(w.text)-w.lineStart+1 < w.column {
		w.text = append(w.text, ' ')
	}
}
