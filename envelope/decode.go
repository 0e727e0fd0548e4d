package envelope

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
)

// A decoder makes JSON of events that are written by one schema; nil if that is
// the schema of no event.
type decoder func(behind wire.Format, value []byte) ([]byte, error)

// unwrap takes the header away from a record, and makes JSON of its event if that
// is none: then the header names the schema of the whole event, and nothing that
// the event must agree with.
func (s *stream) unwrap(ctx context.Context, r Record) ([]byte, *wireHeader, error) {
	limit := s.checker.options.MaxBytes
	text, h := unwrap(r.Header, r.Text, limit)
	if r.Header == nil && !h.none() && s.isBare(ctx, r) {
		return r.Text, nil, nil
	}
	if s.Decode == nil && !s.Plain || h.name.Format == wire.Bare || r.Header == nil && isObject(text) {
		return text, h.kept(), nil
	}
	f, err := wire.ParseRecord(r.Header, r.Text)
	var inside []byte
	if err == nil {
		inside, err = f.Inflate(limit)
	}
	if err != nil || isObject(inside) {
		return text, h.kept(), nil // the wire header holds any error
	}
	schemas, err := s.checker.store.directory().find(ctx, f.Name)
	if err != nil {
		return nil, nil, err
	}
	for _, schema := range schemas {
		decode, err := s.decoder(schema)
		if decode == nil && err == nil {
			continue
		}
		var event []byte
		if err == nil {
			event, err = decode(f.Format, inside)
		}
		if s.Plain && errors.Is(err, errors.ErrUnsupported) {
			break
		}
		if err != nil {
			return text, &wireHeader{name: f.Name, broken: fmt.Errorf("decode with schema %s: %w", schema.SchemaRef, err)}, nil
		}
		return event, nil, nil
	}
	if s.Plain && (len(schemas) > 0 || s.Subject.Subject != "") {
		return inside, &wireHeader{name: f.Name}, nil
	}
	if len(schemas) == 0 {
		return text, &wireHeader{name: f.Name, broken: errors.New("the value is not a JSON object, and its schema is unknown")}, nil
	}
	return text, h.kept(), nil
}

// isBare reports whether a value that starts like a prefix is meant as a datum of the Avro
// schema that the user named: a null or a small number has the first byte of a prefix. It is
// if the whole value is valid, if the prefix is malformed, or if a header of Apicurio has the id.
func (s *stream) isBare(ctx context.Context, r Record) bool {
	if !s.Plain || s.expected().Subject == "" {
		return false
	}
	c, _, err := s.plainSchema(ctx, wire.Name{}) // checkPlain meets the error again
	if err != nil || c == nil || c.err != nil || c.schema.Format != evctl.Avro {
		return false
	}
	_, err = wire.Parse(r.Text)
	return err != nil || c.bytes.check(r.Text, false) == nil || slices.ContainsFunc(r.Headers, func(h Header) bool {
		return h.Key == "apicurio.value.globalId" || h.Key == "apicurio.value.contentId"
	})
}

// decoder returns what reads events of a schema, made once for each.
func (s *stream) decoder(schema *evctl.Schema) (decoder, error) {
	if d, ok := s.decoders[schema]; ok || s.Decode == nil {
		return d, nil
	}
	d, err := s.Decode(schema)
	if err != nil {
		return nil, err
	}
	if s.decoders == nil {
		s.decoders = map[*evctl.Schema]decoder{}
	}
	s.decoders[schema] = d
	return d, nil
}
