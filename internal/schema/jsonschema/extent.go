package jsonschema

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A subject is one schema, and what is compiled of it, the latest last.
type subject struct {
	doc     *jsondoc.Document
	uri     string
	dialect Dialect
	extents []extent
}

// An extent is a schema compiled for some values.
type extent struct {
	values *reach // nil for all
	side   *side
}

// Bounds on what a Verifier keeps: extents of one schema, and sides of all.
const (
	maxExtents = 8
	maxSides   = 4_000
)

func (v *Verifier) know(s *evctl.Schema, doc *jsondoc.Document, draft Dialect) *subject {
	if known, ok := v.known[s]; ok {
		return known
	}
	if v.known == nil {
		v.known = map[*evctl.Schema]*subject{}
	}
	v.known[s] = &subject{doc: doc, uri: baseURI(s), dialect: draft}
	return v.known[s]
}

// side returns the schema's side for an event.
func (v *Verifier) side(s *evctl.Schema, e *event) (*side, error) {
	known, ok := v.known[s]
	if !ok {
		doc, err := jsondoc.Parse(s.File, s.Text)
		if err != nil {
			return nil, fmt.Errorf("compile %s: %w", s.SchemaRef, err)
		}
		draft, _ := Draft(doc, v.Semantics)
		known = v.know(s, doc, draft)
	}
	for _, x := range known.extents {
		if x.values == nil || x.values.covers(e.reach) {
			return x.side, x.side.err
		}
	}
	x := v.extent(s, known, e)
	known.extents = append(known.extents[max(0, len(known.extents)+1-maxExtents):], x)
	return x.side, x.side.err
}

// extent compiles as much of the schema as the event comes to, or those that
// are to come.
func (v *Verifier) extent(s *evctl.Schema, t *subject, e *event) extent {
	values := e.reach
	if e.round == v.round && v.ahead.covers(values) {
		values = v.ahead
	}
	if side := v.cut(s, t, values); side != nil {
		return extent{values, side}
	}
	return extent{side: newSide(s, t.doc, v.Semantics)}
}

// An excerpt is what is left of a schema for some values. Schemas with equal
// excerpts judge these values alike.
type excerpt struct {
	text    string
	dialect Dialect
	uri     string // where a reference in it depends on it
}

// cut returns a side that judges the values as the schema does, or nil if it has
// to be taken whole.
func (v *Verifier) cut(s *evctl.Schema, t *subject, values *reach) *side {
	if len(s.Refs) > 0 {
		return nil
	}
	x := &v.extractor
	if !x.markAll(t.doc, t.uri, t.dialect, values, v.Semantics.Policy) {
		return nil
	}
	x.schema(t.doc.Root)
	key := excerpt{text: string(x.text), dialect: t.dialect}
	if x.placed {
		key.uri = x.base
	}
	if known := v.sides[key]; known != nil {
		return known
	}
	return v.keep(key, v.compile(s, key))
}

func (v *Verifier) compile(s *evctl.Schema, part excerpt) *side {
	doc, err := jsondoc.Parse(s.File, []byte(part.text))
	if err != nil {
		return &side{err: fmt.Errorf("compile %s: %w", s.SchemaRef, err)}
	}
	sem := v.Semantics
	sem.Draft = part.dialect.String()
	return newSide(s, doc, sem)
}

func (v *Verifier) keep(part excerpt, made *side) *side {
	if v.sides == nil || len(v.sides) == maxSides {
		v.sides = map[excerpt]*side{}
	}
	v.sides[part] = made
	return made
}
