// Package resolution decides whether an Avro reader can read one datum of another schema.
//
// It follows the specification's schema resolution. Like Apache Avro's Java library, it
// ignores logical types, and matches records by their fields if their names differ.
package resolution

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	datum "github.com/evctl/evctl/envelope/avro"
	"github.com/evctl/evctl/internal/schema/avro"
)

// A Plan reads the data of one writer for one reader. It is safe for concurrent use.
type Plan struct {
	root *step // nil if the reader can read every datum
}

// A step reads one value of a writer's type.
type step struct {
	written *avro.Type
	refusal string  // why the reader cannot read any such value; empty if it may
	parts   []*step // for the branches of a union, the symbols of an enum, or the items
	fields  []field // of a record, except for those that need no reading
	idle    bool    // the value has no bytes, and the reader accepts it
	logical *datum.Program
}

type field struct {
	name string
	*step
}

// New prepares a pair of types. With logical, the plan also checks the logical types that only the reader has.
func New(writer, reader *avro.Type, logical bool) *Plan {
	p := planner{logical: logical, steps: map[[2]*avro.Type]*step{}}
	root := p.step(writer, reader)
	if !p.refuses {
		return &Plan{}
	}
	return &Plan{root}
}

// A planner keeps one step for each pair of types, because recursive schemas are cyclic.
type planner struct {
	steps   map[[2]*avro.Type]*step
	refuses bool // some step has a refusal or a logical type
	logical bool
}

func (p *planner) step(w, r *avro.Type) *step {
	pair := [2]*avro.Type{w, r}
	if s := p.steps[pair]; s != nil {
		return s
	}
	if w.Kind != avro.Union && r.Kind == avro.Union {
		if branch := p.branch(w, r); branch != nil {
			return p.step(w, branch)
		}
	}
	s := &step{written: w}
	p.steps[pair] = s
	switch {
	case w.Kind == avro.Union:
		for _, branch := range w.Branches {
			s.parts = append(s.parts, p.step(branch, r))
		}
	case !matches(w, r):
		p.refuse(s, "the reader's %s cannot read the writer's %s", describe(r), describe(w))
	case w.Kind == avro.Record:
		p.record(s, r)
	case w.Kind == avro.Enum:
		p.enum(s, r)
	case w.Items != nil:
		s.parts = []*step{p.step(w.Items, r.Items)}
	case p.logical && r.Logical.Name != "" && r.Logical != w.Logical:
		text := fmt.Appendf(nil, `{"type":%q,"name":"F","size":%d,"logicalType":%q,"precision":%d}`, r.Kind, r.Size, r.Logical.Name, r.Logical.Precision)
		s.logical, _ = datum.Compile(&evctl.Schema{Format: evctl.Avro, Text: text}) // the type has compiled in its schema
		p.refuses = true
	default:
		s.idle = w.Kind == avro.Null || w.Kind == avro.Fixed && w.Size == 0
	}
	return s
}

func (p *planner) refuse(s *step, format string, args ...any) {
	s.refusal, p.refuses = fmt.Sprintf(format, args...), true
}

func describe(t *avro.Type) string {
	if t.Kind == avro.Fixed {
		return fmt.Sprintf("%s of %d bytes", t, t.Size)
	}
	return t.Describe()
}

func (p *planner) record(s *step, r *avro.Type) {
	targets := targetsOf(s.written, r)
	for _, f := range r.Fields {
		if f.Default == nil && !slices.Contains(targets, f) {
			p.refuse(s, "the writer has no field %s, and the reader has no default for it", f.Name)
			return
		}
	}
	for i, f := range s.written.Fields {
		readAs := f.Type // the reader skips the field
		if targets[i] != nil {
			readAs = targets[i].Type
		}
		if part := p.step(f.Type, readAs); !part.idle {
			s.fields = append(s.fields, field{f.Name, part})
		}
	}
	s.idle = len(s.fields) == 0
}

func (p *planner) enum(s *step, r *avro.Type) {
	for _, symbol := range s.written.Symbols {
		part := &step{idle: r.HasDefault || r.Symbol(symbol) >= 0}
		if !part.idle {
			p.refuse(part, "the reader's %s has no symbol %s, and no default", r, symbol)
		}
		s.parts = append(s.parts, part)
	}
}
