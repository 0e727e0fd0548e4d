// Package payload finds the Go types that become the payloads of events, and those that payloads
// are decoded into. It asks package trace at each place that fills an envelope, a message or an outbox
// or that decodes, once for each caller that matters.
package payload

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

type collector struct {
	trace.Walk
	packages map[string]*effects.Package // by the key of a function
	tables   map[*effects.Package]*gotype.Table
	fields   map[string][]byte // by import path
	restamps bool              // a function sets the version of an envelope that it did not make
	hasAvro  bool              // a type with avro tags is put into an interface

	shown    map[filling]bool
	decoded  map[place]bool                // the reads of a body, and the decoders of an own envelope, whose bytes reach a decoder
	wrappers map[place][]codefacts.Payload // by their decoder: own envelopes with a raw payload
	declared []codefacts.Payload
	found    []codefacts.Payload
}

// A place is a node in whichever frame.
type place struct {
	*trace.Declaration
	node int
}

func placeOf(r trace.Ref) place {
	if r.Frame == nil {
		return place{}
	}
	return place{r.Frame.Declaration, r.Node}
}

// Collect returns the payloads of a program, which was linked from the packages.
func Collect(p *link.Program, packages []*effects.Package) []codefacts.Payload {
	if !slices.ContainsFunc(packages, func(pkg *effects.Package) bool { return pkg.Payloads != nil }) {
		return nil
	}
	c := &collector{
		Walk: trace.Walk{Tracer: trace.Of(p)}, packages: map[string]*effects.Package{}, tables: map[*effects.Package]*gotype.Table{},
		fields: map[string][]byte{}, shown: map[filling]bool{}, decoded: map[place]bool{}, wrappers: map[place][]codefacts.Payload{},
	}
	for _, pkg := range packages {
		c.fields[pkg.Path] = pkg.Fields
		c.tables[pkg] = new(gotype.Decode(pkg.Payloads))
		c.hasAvro = c.hasAvro || c.tables[pkg].AvroTypes != nil
		for _, f := range pkg.Funcs {
			c.packages[f.Key] = pkg
		}
	}
	for _, pkg := range packages {
		for _, declared := range c.tables[pkg].Declared {
			declared.AvroShapes = c.avroShapes(c.tables[pkg], declared.Shape)
			declared.Shape = c.copyShape(&declared.Shapes, c.tables[pkg], declared.Shape, map[int]int{})
			c.declared = append(c.declared, declared)
		}
	}
	c.envelopes()
	c.publishes()
	c.outboxes(p)
	c.built()
	c.avroEncoders()
	c.decoders()
	c.unread()
	return append(c.declared, c.found...)
}

// with returns the nodes that have one of some roles.
func (c *collector) with(roles ...string) (nodes []trace.Ref) {
	for _, role := range roles {
		nodes = append(nodes, c.Labelled(role, 0)...)
	}
	return nodes
}

// search asks about a place once for each caller that the answer waits for.
func (c *collector) search(ask func(query) (waits trace.Value)) {
	c.Search(func(w trace.Walk) trace.Value { return ask(query{c, w}) })
}

// A query looks at values for one choice of callers.
type query struct {
	*collector
	walk trace.Walk
}

// note adds a payload that stands at a node.
func (q query) note(found codefacts.Payload, at trace.Ref) {
	q.found = append(q.found, q.placed(found, at, true)...)
}

// placed completes a payload with its position: that of a node or, with outermost, of the outermost call
// that is known and in no dependency. The payload is left out if a directive on its type tells more.
func (q query) placed(found codefacts.Payload, at trace.Ref, outermost bool) []codefacts.Payload {
	found.Via = []evctl.Position{start(at)}
	found.Chain = slices.Concat(found.Chain, []string{q.function(at.Frame.Func)}, q.callers())
	for _, caller := range q.walk.Context.Chain() {
		if call := cmp.Or(caller.Call, caller.Taker); call.Frame != nil {
			found.Via = append(found.Via, start(call))
		}
		if outermost && caller.Call.Frame != nil && !caller.Call.Frame.Func.Dependency {
			at = caller.Call
		}
	}
	found.Position, found.Function = start(at), q.function(at.Frame.Func)
	if (found.Message || found.Unknown != "") && (q.hasDirective(&found) || q.hasDirective(found.Inner)) {
		return nil
	}
	return []codefacts.Payload{found}
}

// callers returns the names of the functions that the query has chosen as callers.
func (q query) callers() (names []string) {
	for _, caller := range q.walk.Context.Chain() {
		if caller.Call.Frame != nil {
			names = append(names, q.function(caller.Call.Frame.Func))
		}
	}
	return names
}

func start(r trace.Ref) evctl.Position {
	if r.Def().Op == lineage.Update {
		r = r.In(1)
	}
	return r.Frame.Position(r.Def().Start)
}

// function returns the name of a declaration in fingerprints.
func (c *collector) function(f *link.Func) string {
	if pkg, _, isVariable := strings.Cut(f.Key, ".var "); isVariable {
		return pkg
	}
	if _, method, ok := strings.Cut(f.Name, "."); ok {
		return f.Recv + "." + method
	}
	return f.Key
}

func (c *collector) hasDirective(found *codefacts.Payload) bool {
	if found == nil || found.Shapes == nil {
		return false
	}
	shape, _ := found.Resolve(found.Shape)
	return shape.Type != "" && slices.ContainsFunc(c.declared, func(d codefacts.Payload) bool {
		return d.Consumer == found.Consumer && d.Shapes[d.Shape].Type == shape.Type
	})
}
