package message

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file follows a value back to where it comes from.

// A frame is a method as one call runs it.
type frame struct {
	*graph
	caller ref  // zero if it is not known
	isRoot bool // the query can be repeated for each caller
	depth  int
}

// A ref is a node in a frame.
type ref struct {
	*node
	frame *frame
}

func (r ref) to(n *node) ref { return ref{n, r.frame} }

func (r ref) toEach(nodes []*node) (refs []ref) {
	for _, n := range nodes {
		refs = append(refs, r.to(n))
	}
	return refs
}

func (r ref) isThis() bool {
	return r.Op == classfile.Load && r.Local == 0 && !r.frame.Flags.Has(classfile.Static)
}

// A query reads the message of one send, for one chain of callers.
type query struct {
	*finder
	module      *project.Module // of the outermost caller
	needsCaller bool            // the answer depends on a parameter of the root frame
	inEnvelope  bool            // the content of an envelope is being read
	busy        map[ref]bool    // the calls of libraries that are being read
	steps       int
	topics      []string
	kafkaTopic  string
	settings    []string
}

// The limits of a query. What lies beyond them is not known.
const (
	maxSteps  = 5000
	maxFrames = 24
)

func (q *query) isSpent() bool {
	q.steps++
	return q.steps > maxSteps
}

// sources returns the values that a value may be, one step back. An origin has none.
func (q *query) sources(r ref) (found []ref) {
	switch {
	case q.isSpent():
		return nil
	case r.Op == classfile.Cast:
		return r.toEach(r.operands)
	case r.Op == classfile.Load:
		return q.argument(r)
	case r.Op == classfile.GetField:
		return q.fieldValues(r)
	case r.Member.Name == "requireNonNull" && len(r.operands) > 0:
		return r.toEach(r.operands[:1])
	}
	for _, callee := range q.enter(r) {
		found = append(found, ref{frame: callee}.toEach(callee.results)...)
	}
	return found
}

func (q *query) argument(parameter ref) []ref {
	caller := parameter.frame.caller
	if caller.node == nil {
		q.needsCaller = q.needsCaller || parameter.frame.isRoot && !parameter.isThis()
		return nil
	}
	if parameter.Local >= len(caller.operands) {
		return nil
	}
	return []ref{caller.to(caller.operands[parameter.Local])}
}

// enter returns the frames of the project's methods that a call or a lambda may run.
func (q *query) enter(call ref) (frames []*frame) {
	if call.frame.depth > maxFrames {
		return nil
	}
	targets := q.targets(call.node, call.frame.class.Module)
	if len(targets) > 1 && len(call.operands) > 0 {
		if m, class := q.Body(q.createdClass(call.to(call.operands[0])), call.Member); m != nil {
			targets = []method{{m, class}}
		}
	}
	for _, m := range targets {
		frames = append(frames, &frame{graph: q.graph(m), caller: call, depth: call.frame.depth + 1})
	}
	return frames
}

// createdClass returns the class of an object that has one known constructor call, or nil.
func (q *query) createdClass(r ref) *project.Class {
	if r.Op == classfile.New {
		return q.Class(r.typ, q.module)
	}
	if sources := q.sources(r); len(sources) == 1 {
		return q.createdClass(sources[0])
	}
	return nil
}

// fieldValues returns what a field that is read may hold.
func (q *query) fieldValues(read ref) []ref {
	if len(read.operands) > 0 {
		if values := q.stored(read.to(read.operands[0]), read.Member.Name); values != nil {
			return values
		}
	}
	return q.initial(q.Class(read.Member.Owner, q.module), read.Member.Name)
}

// stored returns what the code assigns to a field of an object: directly, or by a constructor, a setter or a builder.
func (q *query) stored(object ref, field string) []ref {
	isBean := object.isThis() && object.frame.caller.node == nil
	if isBean {
		return nil
	}
	values := q.assigned(object, field)
	if values == nil {
		for _, source := range q.sources(object) {
			values = append(values, q.stored(source, field)...)
		}
	}
	return values
}

// assigned is like stored, but reads only the uses of one node.
func (q *query) assigned(object ref, field string) (values []ref) {
	for _, use := range object.uses {
		switch {
		case use.Op == classfile.PutField && use.Member.Name == field:
			values = append(values, object.to(use.operands[1]))
		case use.isCall() && len(use.operands) > 1, use.Op == classfile.Special:
			for _, callee := range q.enter(object.to(use)) {
				if !q.isSpent() && len(callee.parameters) > 0 {
					values = append(values, q.assigned(ref{callee.parameters[0], callee}, field)...)
				}
			}
		}
	}
	return values
}

// initial returns what the constructors and the static initializers of a class assign to a field.
func (q *query) initial(class *project.Class, field string) (values []ref) {
	if class == nil {
		return nil
	}
	for _, c := range q.Lineage(class) {
		for _, m := range c.Methods {
			if isInitializer := m.Name == "<init>" || m.Name == "<clinit>"; !isInitializer || !m.HasCode() {
				continue
			}
			f := &frame{graph: q.graph(method{m, c})}
			if callers := q.callers(f.method); len(callers) == 1 {
				f.caller = callers[0]
			}
			for _, put := range f.actions {
				if put.Op == classfile.PutField && put.Member.Name == field {
					values = append(values, ref{put.operands[len(put.operands)-1], f})
				}
			}
		}
	}
	return values
}

// field returns the field of a class or of its supertypes that has a name, or nil.
func (q *query) field(class *project.Class, name string) *classfile.Field {
	if class == nil {
		return nil
	}
	for _, c := range q.Lineage(class) {
		if i := slices.IndexFunc(c.Fields, func(f *classfile.Field) bool { return f.Name == name }); i >= 0 {
			return c.Fields[i]
		}
	}
	return nil
}
