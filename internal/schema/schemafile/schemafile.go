// Package schemafile turns schema files, as people save them, into the text that
// the engines read: UTF-8 JSON for JSON Schema and Avro, and UTF-8 Protobuf.
//
// Converted text keeps every key and value on its source line, so positions in
// it are positions in the file.
//
// In YAML a column can be off by one or two, and in IDL it is approximate. Expanded text points to
// its alias or mapping. YAML keys are strings, and so are yes, no and dates. The values .inf and
// .nan are errors, because JSON has no such numbers. Avro files may have comments, as in Avro for
// Java. UTF-32 is an error.
package schemafile

import (
	"bytes"
	"encoding/json"
	"errors"
	"path"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avroidl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/textenc"
	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// Limits of a schema in YAML.
const (
	maxYAMLBytes  = 4 << 20
	maxYAMLDepth  = jsondoc.MaxDepth
	maxYAMLValues = 1_000_000 // keys and values, with aliases expanded
)

// An Error is a file that cannot be converted.
type Error struct {
	Position evctl.Position
	Message  string
}

func (e *Error) Error() string { return e.Position.String() + ": " + e.Message }

// A syntax is one way to write schemas of a format.
type syntax struct {
	format  evctl.Format
	convert func(file string, text []byte) ([]byte, error)
}

func syntaxOf(file string) (syntax, bool) {
	if IsAppleDouble(file) {
		return syntax{}, false
	}
	switch strings.ToLower(path.Ext(file)) {
	case ".json":
		return syntax{evctl.JSON, unchanged}, true
	case ".yaml", ".yml":
		return syntax{evctl.JSON, fromYAML}, true
	case ".avsc", ".avpr":
		return syntax{evctl.Avro, blankComments}, true
	case ".avdl":
		return syntax{evctl.Avro, fromIDL}, true
	case ".proto":
		return syntax{evctl.Protobuf, unchanged}, true
	}
	return syntax{}, false
}

// FormatOf returns the format that a file's ending stands for, in any letter case.
func FormatOf(file string) (evctl.Format, bool) {
	s, ok := syntaxOf(file)
	return s.format, ok
}

// IsAppleDouble reports whether a file is named like those in which macOS keeps another file's attributes.
func IsAppleDouble(file string) bool { return strings.HasPrefix(path.Base(file), "._") }

// Decode returns a file's format and the text that engines read. A file whose
// ending [FormatOf] does not know is recognized by its content, and so is Avro in a
// .json file. Lines end with LF. The syntax of JSON and Protobuf is not checked.
// The format is also returned with an error, which is an [*Error].
func Decode(file string, raw []byte) (evctl.Format, []byte, error) {
	text, err := textenc.ToUTF8(raw)
	s, ok := syntaxOf(file)
	if !ok {
		s = detectSyntax(text)
	} else if strings.EqualFold(path.Ext(file), ".json") && isAvro(text) {
		s = syntax{evctl.Avro, blankComments}
	}
	if err != nil {
		return s.format, nil, errorAt(file, text, len(text), err.Error())
	}
	text, err = s.convert(file, textenc.ToLF(text))
	return s.format, text, err
}

func unchanged(_ string, text []byte) ([]byte, error) { return text, nil }

func fromYAML(file string, text []byte) ([]byte, error) {
	if json.Valid(text) {
		return text, nil
	}
	text, err := yamltree.ToJSON(file, text, yamltree.Limits{Bytes: maxYAMLBytes, Depth: maxYAMLDepth, Values: maxYAMLValues})
	if invalid, ok := errors.AsType[*yamltree.Error](err); ok {
		return nil, &Error{invalid.Position, invalid.Message}
	}
	return text, err
}

func fromIDL(file string, text []byte) ([]byte, error) {
	protocol, err := avroidl.ToProtocol(text)
	if invalid, ok := errors.AsType[*avroidl.Error](err); ok {
		return nil, &Error{evctl.Position{File: file, Line: invalid.Line, Column: invalid.Column}, invalid.Message}
	}
	return protocol, err
}

func errorAt(file string, text []byte, offset int, message string) *Error {
	before := text[:offset]
	line, column := bytes.Count(before, []byte("\n"))+1, offset-bytes.LastIndexByte(before, '\n')
	return &Error{evctl.Position{File: file, Line: line, Column: column}, message}
}
