package jsondoc

import (
	"bytes"
	"errors"
	"io"

	"github.com/go-json-experiment/json/jsontext"
)

// EachMember visits the members of an object in order, each value as a part of text. It builds
// no tree, and leaves duplicate names and invalid UTF-8 to whoever reads the values.
func EachMember(text []byte, visit func(name string, value []byte)) error {
	d := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	notObject := errors.New("the text is not one JSON object")
	if open, err := d.ReadToken(); err != nil || open.Kind() != '{' {
		return notObject
	}
	for {
		token, err := d.ReadToken()
		if err != nil {
			return err
		}
		if token.Kind() == '}' {
			break
		}
		name := token.String()
		value, err := d.ReadValue()
		if err != nil {
			return err
		}
		end := int(d.InputOffset())
		visit(name, text[end-len(value):end:end])
	}
	if _, err := d.ReadToken(); err != io.EOF {
		return notObject
	}
	return nil
}
