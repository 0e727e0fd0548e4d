// Package schematext turns a submitted schema into what the registry stores and serves.
//
// [Resolve] joins a text with its references; the result is the input of a Decider
// and of the other functions. [AsSent] returns the text that its sender means, and
// [Canonical] validates and prints it. [GUID] names a stored text, and [Render] prints it in another format.
// The package never opens a file or a connection.
package schematext

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl"
)

// Limits of one schema with all that it refers to. The parsers limit nesting.
const (
	MaxBytes          = 4 << 20
	MaxReferences     = 1000
	MaxReferenceDepth = 64
)

// ErrInvalid matches every error that the submitted schema causes.
var ErrInvalid = errors.New("invalid schema")

type invalidError struct{ error }

func (invalidError) Is(target error) bool { return target == ErrInvalid }

func invalid(format string, args ...any) error { return invalidError{fmt.Errorf(format, args...)} }

// A Reference binds a name in a schema to a version of a subject.
type Reference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"` // -1 for the latest
}

// A Source is a schema as it is submitted or stored.
type Source struct {
	Format     evctl.Format
	Text       string
	References []Reference
}

func (src Source) schema(file string) *evctl.Schema {
	return &evctl.Schema{Format: src.Format, File: file, Text: []byte(src.Text)}
}

// A Lookup returns the stored schema that a reference names.
type Lookup func(context.Context, Reference) (Source, error)

// FormatOf returns the format of a schemaType. An empty type is Avro.
func FormatOf(schemaType string) (evctl.Format, bool) {
	switch schemaType {
	case "", "AVRO":
		return evctl.Avro, true
	case "JSON":
		return evctl.JSON, true
	case "PROTOBUF":
		return evctl.Protobuf, true
	}
	return "", false
}

// TypeOf returns the schemaType of a format.
func TypeOf(format evctl.Format) string { return strings.ToUpper(string(format)) }

// Resolve returns a schema with its direct and indirect references; the caller sets
// its SchemaRef. Where two references have one name, the nearer one is used.
// An error of lookup is returned as it is.
func Resolve(ctx context.Context, src Source, lookup Lookup) (*evctl.Schema, error) {
	if err := checkText(src.Text); err != nil {
		return nil, err
	}
	r := resolver{lookup: lookup, format: src.Format, bytes: len(src.Text), refs: map[string]*evctl.Schema{}}
	if err := r.follow(ctx, src.References, nil); err != nil {
		return nil, err
	}
	s := src.schema("schema" + src.Format.Ext())
	for r.refs[s.File] != nil {
		s.File = "_" + s.File
	}
	if len(r.refs) > 0 {
		s.Refs = r.refs
	}
	return s, nil
}

func checkText(text string) error {
	switch {
	case len(text) > MaxBytes:
		return invalid("the schema is over the limit of %d bytes", MaxBytes)
	case strings.ContainsRune(text, 0):
		return invalid("the schema contains a NUL byte")
	case !utf8.ValidString(text):
		return invalid("the schema is not UTF-8")
	}
	return nil
}

type resolver struct {
	lookup Lookup
	format evctl.Format
	bytes  int
	refs   map[string]*evctl.Schema // by name
}

// follow adds references, then theirs. Path holds the references that led here.
func (r *resolver) follow(ctx context.Context, refs, path []Reference) error {
	if len(refs) > MaxReferences {
		return invalid("the schema is over the limit of %d references", MaxReferences)
	}
	if len(refs) > 0 && len(path) >= MaxReferenceDepth {
		return invalid("references are nested over the limit of %d levels", MaxReferenceDepth)
	}
	inner := make([][]Reference, len(refs))
	for i, ref := range refs {
		if slices.ContainsFunc(path, func(p Reference) bool { return p.Subject == ref.Subject && p.Version == ref.Version }) {
			return invalid("version %d of subject %q refers to itself", ref.Version, ref.Subject)
		}
		if r.refs[ref.Name] != nil {
			continue
		}
		src, err := r.add(ctx, ref)
		if err != nil {
			return err
		}
		inner[i] = src.References
	}
	for i, ref := range refs {
		if err := r.follow(ctx, inner[i], append(slices.Clip(path), ref)); err != nil {
			return err
		}
	}
	return nil
}

func (r *resolver) add(ctx context.Context, ref Reference) (Source, error) {
	switch {
	case ref.Name == "" || ref.Subject == "" || ref.Version == 0 || ref.Version < -1:
		return Source{}, invalid("a reference needs a name, a subject and a version")
	case checkText(ref.Name) != nil || checkText(ref.Subject) != nil:
		return Source{}, invalid("reference %q is not plain text", ref.Name)
	case len(r.refs) >= MaxReferences:
		return Source{}, invalid("the schema is over the limit of %d references", MaxReferences)
	}
	src, err := r.lookup(ctx, ref)
	if err != nil {
		return src, err
	}
	if src.Format != r.format {
		return src, invalid("reference %q is %s, not %s", ref.Name, TypeOf(src.Format), TypeOf(r.format))
	}
	if r.bytes += len(src.Text); r.bytes > MaxBytes {
		return src, invalid("the schema and its references are over the limit of %d bytes", MaxBytes)
	}
	r.refs[ref.Name] = src.schema(ref.Name)
	return src, nil
}
