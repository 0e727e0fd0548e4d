package jsondoc

import (
	"bytes"

	"github.com/go-json-experiment/json/jsontext"
)

// KeepLast blanks each member that a later one of the same name replaces, as in most
// parsers. Everything else keeps its position. A text that has no duplicate names, or
// that is not JSON for another reason, is returned as it is.
func KeepLast(text []byte) (_ []byte, changed bool) {
	if len(text) > MaxBytes || jsontext.Value(text).IsValid() {
		return text, false
	}
	type object struct {
		starts []int          // of the members' names
		latest map[string]int // by name: the index in starts
	}
	doc, out := &Document{Text: text}, bytes.Clone(text)
	dec := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true))
	var open []*object
	for first := true; first || dec.StackDepth() > 0; first = false {
		within, count := dec.StackIndex(dec.StackDepth())
		token, err := dec.ReadToken()
		switch {
		case err != nil || len(open) > MaxDepth:
			return text, false
		case token.Kind() == '{':
			open = append(open, &object{latest: map[string]int{}})
		case token.Kind() == '}':
			open = open[:len(open)-1]
		case within == '{' && count%2 == 0:
			o, name := open[len(open)-1], token.String()
			o.starts = append(o.starts, doc.stringStart(int(dec.InputOffset())))
			if earlier, has := o.latest[name]; has {
				blank(out[o.starts[earlier]:o.starts[earlier+1]])
				changed = true
			}
			o.latest[name] = len(o.starts) - 1
		}
	}
	return out, changed
}

// blank replaces all but line ends with spaces.
func blank(text []byte) {
	for i, c := range text {
		if c != '\n' && c != '\r' {
			text[i] = ' '
		}
	}
}
