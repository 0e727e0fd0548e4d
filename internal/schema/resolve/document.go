package resolve

import (
	"bytes"
	"encoding/json"
	"io/fs"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// A Document is a schema file, read once for all that use it.
type Document struct {
	Schema  *evctl.Schema // nil if Err is set
	Err     error
	imports lazy[[]string] // of Protobuf
	names   lazy[[]string] // by which references may find it
}

// Read reads and decodes a file.
func Read(files fs.FS, file string) *Document {
	raw, err := ReadFile(files, file)
	if err != nil {
		return &Document{Err: err}
	}
	return &Document{Schema: Decode(file, raw)}
}

// Decode converts a file to the text that engines read. A file that cannot be
// converted keeps its bytes, and is reported when it is compared or compiled.
func Decode(file string, raw []byte) *evctl.Schema {
	format, text, err := schemafile.Decode(file, raw)
	if err != nil {
		text = raw
	}
	return &evctl.Schema{Format: format, File: file, Text: text}
}

// ConversionError returns why [Decode] kept the bytes of a file, or nil. A compiler would
// report a syntax error of YAML or Avro IDL in terms of JSON.
func ConversionError(s *evctl.Schema) error {
	if s.Format == evctl.Protobuf || json.Valid(s.Text) {
		return nil
	}
	_, _, err := schemafile.Decode(s.File, s.Text)
	return err
}

// importsOf returns the paths that a Protobuf schema imports.
func (r *Resolver) importsOf(s *evctl.Schema) []string {
	if d := r.loaded[s.File]; d != nil && d.Err == nil && bytes.Equal(d.Schema.Text, s.Text) {
		return d.imports.get(func() []string { return r.Parsers.Imports(s) })
	}
	return r.Parsers.Imports(s)
}

// declared returns the Avro type names or JSON Schema ids of a file.
func (r *Resolver) declared(file string) []string {
	d := r.Document(file)
	return d.names.get(func() []string {
		switch {
		case d.Err != nil || d.Schema.Format == evctl.Protobuf:
			return nil
		case d.Schema.Format == evctl.Avro:
			return r.Parsers.DeclaredAvroTypes(d.Schema)
		}
		return jsonIDs(d.Schema)
	})
}

// Document reads a file, once.
func (r *Resolver) Document(file string) *Document {
	if r.loaded[file] == nil {
		r.loaded[file] = r.Catalog.Read(file)
	}
	return r.loaded[file]
}

type lazy[T any] struct {
	value T
	done  bool
}

func (l *lazy[T]) get(compute func() T) T {
	if !l.done {
		l.value, l.done = compute(), true
	}
	return l.value
}
