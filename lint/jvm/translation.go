package jvm

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
)

// A translation is a program in the form that the judge takes, with the way back to its routines and calls.
type translation struct {
	flow         *flow.Program
	counts       func(*flow.Call) bool // selects the calls that are translated
	routines     []*judge.Routine
	sends        map[*judge.Routine]bool // the routines that may lead to a publish
	flowRoutines map[*judge.Routine]*flow.Routine
	flowCalls    map[*judge.Call]*flow.Call
}

// translate converts a program, without the calls that do not count.
func translate(p *flow.Program, counts func(*flow.Call) bool) *translation {
	t := &translation{flow: p, counts: counts, flowRoutines: map[*judge.Routine]*flow.Routine{}, flowCalls: map[*judge.Call]*flow.Call{}}
	translated := map[*flow.Routine]*judge.Routine{}
	for _, r := range p.Routines {
		routine := declaration(r)
		routine.Keep = slices.ContainsFunc(r.Calls, func(c *flow.Call) bool { return counts(c) && c.Kind != flow.Invoke })
		translated[r], t.flowRoutines[routine] = routine, r
		t.routines = append(t.routines, routine)
	}
	for _, r := range t.routines {
		for _, b := range t.flowRoutines[r].Blocks {
			r.Blocks = append(r.Blocks, judge.Block{Call: t.translateCall(b.Call, translated), Next: b.Next, Catch: b.Catch})
		}
	}
	t.sends = judge.Senders(t.routines)
	for _, r := range t.routines {
		for i, b := range r.Blocks {
			if b.Call != nil && b.Call.Kind == judge.Marker {
				t.classifyEvent(&r.Blocks[i])
			}
		}
	}
	return t
}

// kinds maps the kinds of calls. A call that raises or creates an event for after-commit listeners
// needs a site even without an effect, because causeOf searches for writes beside it.
var kinds = [...]judge.Kind{
	flow.Invoke: judge.Invoke, flow.Store: judge.Store, flow.Change: judge.Store, flow.Publish: judge.Publish,
	flow.Outbox: judge.Outbox, flow.MayPublish: judge.MayPublish, flow.MayWrite: judge.MayWrite, flow.Cache: judge.Cache,
	flow.Defer: judge.Marker, flow.Create: judge.Marker, flow.Guess: judge.Marker,
}

// translateCall converts a call, or returns nil for a call that no rule needs.
func (t *translation) translateCall(c *flow.Call, translated map[*flow.Routine]*judge.Routine) *judge.Call {
	if c == nil || !t.counts(c) || c.Kind == flow.Change && !t.isWrittenAtCommit(c) {
		return nil
	}
	call := &judge.Call{
		Kind: kinds[c.Kind], Pos: position(c.In, c.Line), Label: c.Label, Topic: c.Topic, Match: c.Method, Several: c.Several,
		InLoop: c.InLoop, AfterCommit: c.IsAfterCommit(), Swallowed: c.Swallowed, EndsInThrow: c.EndsInThrow, Transient: c.Transient,
		Verb: c.Verb, Table: c.Table, Clauses: c.Clauses,
	}
	for _, target := range c.Targets {
		call.Targets = append(call.Targets, translated[target])
	}
	t.flowCalls[call] = c
	return call
}

// classifyEvent gives the call that raises an event the effect that follows from its listeners.
func (t *translation) classifyEvent(b *judge.Block) {
	sends := slices.ContainsFunc(b.Call.Targets, func(listener *judge.Routine) bool { return t.sends[listener] })
	switch c := t.flowCalls[b.Call]; {
	case c.Kind == flow.Defer && sends && c.In.Class.Module.HasEventRegistry():
		b.Call.Kind = judge.Outbox // Spring Modulith's registry stores the event, as an outbox does
	case c.Kind == flow.Guess && sends: // the event's type is unknown, so the call counts only if a possible listener publishes
		b.Call.Kind = judge.MayPublish
	case c.Kind == flow.Guess:
		b.Call = nil
	}
}

// isWrittenAtCommit reports whether the change of an entity is a write of its own: a
// transaction may be open, and the routine does not save the entity by a call.
func (t *translation) isWrittenAtCommit(change *flow.Call) bool {
	saves := func(c *flow.Call) bool {
		return t.counts(c) && c.Kind == flow.Store && c.Verb.Writes() && c.Table == change.Table
	}
	return change.MayRunIn(flow.OpenTx) && !slices.ContainsFunc(change.In.Calls, saves)
}

// declaration converts a routine without its blocks.
func declaration(r *flow.Routine) *judge.Routine {
	return &judge.Routine{Owner: flow.ClassName(r.Class.Name), Name: r.Name, Class: r.Class.Name, Pos: position(r, r.Line), Dependency: !hasSource(r)}
}

func subject(r *flow.Routine) string { return declaration(r).Subject() }

func display(r *flow.Routine) string { return declaration(r).Display() }

func position(r *flow.Routine, line int) evctl.Position {
	if !hasSource(r) {
		return evctl.Position{File: r.Class.File}
	}
	return evctl.Position{File: r.Class.Source.File, Line: cmp.Or(line, r.Line)}
}

// hasSource reports whether a routine was compiled from a source file of the project.
func hasSource(r *flow.Routine) bool { return r.Class.Source != nil }
