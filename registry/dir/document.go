package dir

import (
	"bytes"
	"path"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// A document is a schema file, read once for all that use it.
type document struct {
	schema  *evctl.Schema
	err     error
	imports lazy[[]string] // of Protobuf
	names   lazy[[]string] // by which references may find it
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

// A blobCache holds the documents of commits by path and object id.
type blobCache map[[2]string]*document

// document reads a file. The registry must be locked.
func (r *Registry) document(file string) *document {
	if d := r.read[file]; d != nil {
		return d
	}
	var key [2]string
	if tree, ok := r.fsys.(git.Files); ok {
		key[0] = file
		key[1], _ = tree.Blob(file)
	}
	d := r.blobs[key]
	if d == nil {
		raw, err := r.readFile(file)
		if d = (&document{err: err}); err == nil {
			d.schema = decode(file, raw)
		}
		if key[1] != "" {
			r.blobs[key] = d
		}
	}
	r.read[file] = d
	return d
}

// decode converts a file to the text that engines read. A file that cannot be
// converted keeps its bytes, and is reported when it is compared.
func decode(file string, raw []byte) *evctl.Schema {
	format, text, err := schemafile.Decode(file, raw)
	if err != nil {
		text = raw
	}
	return &evctl.Schema{Format: format, File: file, Text: text}
}

// importsOf returns the paths that a Protobuf schema imports.
func (r *Registry) importsOf(s *evctl.Schema) []string {
	if d := r.read[s.File]; d != nil && d.schema != nil && bytes.Equal(d.schema.Text, s.Text) {
		return d.imports.get(func() []string { return protobuf.Imports(s.Text) })
	}
	return protobuf.Imports(s.Text)
}

// declared returns the Avro type names or JSON Schema ids of a document.
func (d *document) declared() []string {
	return d.names.get(func() []string {
		switch {
		case d.err != nil || d.schema.Format == evctl.Protobuf:
			return nil
		case d.schema.Format == evctl.Avro:
			return avro.Declared(d.schema)
		}
		return jsonIDs(d.schema)
	})
}

func isProto(file string) bool { return strings.EqualFold(path.Ext(file), ".proto") }
