// Package varint is the compact encoding of the graphs and trees in a summary: a number is a
// varint, and a repeated text is its number.
package varint

import "encoding/binary"

// Max is the largest number.
const Max = 1<<31 - 1

// Each text starts with a code. Texts get the codes from firstTextCode on, in the order of their first use.
const (
	newTextCode   = 0 // the length and the bytes of the text follow
	emptyTextCode = 1
	firstTextCode = 2
)

// A Writer appends to Data. The zero value is ready for use.
type Writer struct {
	Data  []byte
	texts map[string]int // the code of each text that has been written
}

// Number writes numbers from 0 to Max.
func (w *Writer) Number(numbers ...int) {
	for _, n := range numbers {
		w.Data = binary.AppendUvarint(w.Data, uint64(n))
	}
}

// Text writes a text.
func (w *Writer) Text(s string) {
	if s == "" {
		w.Number(emptyTextCode)
		return
	}
	if code, ok := w.texts[s]; ok {
		w.Number(code)
		return
	}
	if w.texts == nil {
		w.texts = map[string]int{}
	}
	w.texts[s] = firstTextCode + len(w.texts)
	w.Number(newTextCode, len(s))
	w.Data = append(w.Data, s...)
}

// A Reader takes from Data what a Writer wrote. After a fault it is Broken, and returns zero values.
type Reader struct {
	Data   []byte
	Broken bool
	texts  []string
}

// Number reads a number. A number above the limit makes the reader Broken.
func (r *Reader) Number(limit int) int {
	n, size := binary.Uvarint(r.Data)
	if size <= 0 || n > uint64(max(limit, 0)) {
		r.Data, r.Broken = nil, true
		return 0
	}
	r.Data = r.Data[size:]
	return int(n)
}

// Length reads the length of a list, which cannot exceed the bytes that are left.
func (r *Reader) Length() int {
	length := r.Number(len(r.Data) - 1) // the length itself takes at least one byte
	return min(length, len(r.Data))     // it may have taken several
}

// Text reads a text.
func (r *Reader) Text() string {
	lastCode := firstTextCode + len(r.texts) - 1
	switch code := r.Number(lastCode); {
	case code >= firstTextCode:
		return r.texts[code-firstTextCode]
	case code == emptyTextCode:
		return ""
	}
	// The code is newTextCode. A Broken reader also comes here, and reads an empty text.
	size := r.Length()
	text := string(r.Data[:size])
	r.Data = r.Data[size:]
	r.texts = append(r.texts, text)
	return text
}
