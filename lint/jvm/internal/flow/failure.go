package flow

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// This file follows the exception of a failed write up the calls, to the handler that swallows it.
// Branch conditions are not known, so a handler swallows a failure only if no path from it deals with the failure.

// A clause is a catch clause around some code.
type clause struct {
	typ     string // the class of the exception; "" for a finally block
	handler *target
	line    int
}

// A throw is a throw instruction.
type throw struct {
	typ     string   // the class of a new exception; "" if one is rethrown
	clauses []clause // the innermost first
}

// settling is the set of things that some code may do about a message.
type settling uint8

const (
	acks settling = 1 << iota
	rejects
	throws
)

// A Failure is the exception of a failed write, as one routine sees it.
type Failure struct {
	Chain     []*Call  // from the routine's call down to the write
	CaughtIn  *Routine // the routine that swallows the exception; nil if the exception leaves the routine
	CatchLine int

	typ string // the class in which a handler has wrapped the exception, or ""
}

// clausesAt returns the catch clauses around the current instruction, the innermost first.
func (f *frame) clausesAt(at place) (clauses []clause) {
	for _, h := range f.code.Handlers {
		if h.Start <= f.at && f.at < h.End && f.isAhead(h) {
			c := clause{typ: h.Type, handler: f.targets[h.Target], line: at.line}
			if at.ownLines {
				c.line = cmp.Or(f.code.Instructions[h.Target].Line, at.line)
			}
			clauses = append(clauses, c)
		}
	}
	if clauses == nil {
		return at.clauses
	}
	return append(clauses, at.clauses...)
}

// noteThrow records that the current block throws a value.
func (r *reader) noteThrow(exception value, at place) {
	t := &throw{clauses: at.clauses}
	if exception.exact {
		t.typ = exception.typ
	}
	r.routine.Blocks[r.current].throw = t
	r.routine.settles |= throws
}

// noteSettling records in the current block what a call may do about a message.
func (r *reader) noteSettling(effect frameworks.Effect, targets []*Routine) {
	var does settling
	switch effect {
	case frameworks.Ack:
		does = acks
	case frameworks.Reject:
		does = rejects
	}
	for _, t := range targets {
		does |= t.settles
	}
	r.routine.Blocks[r.current].settles |= does
	r.routine.settles |= does
}

// SwallowedWrites returns, for each of a broker's listeners that swallows a failed write, the first such failure.
func (p *Program) SwallowedWrites() (found []Failure) {
	known := map[*Routine][]Failure{}
	for _, r := range p.Routines {
		if len(r.Calls) == 0 || !p.consumes(method{r.method, r.Class}) {
			continue
		}
		failures := p.failures(r, known)
		if i := slices.IndexFunc(failures, func(f Failure) bool { return f.CaughtIn != nil }); i >= 0 {
			found = append(found, failures[i])
		}
	}
	return found
}

// consumes reports whether a framework hands a broker's messages to a method, or to the function that it returns.
func (p *Program) consumes(m method) bool {
	return m.class.Source != nil && (p.methodHas(m, frameworks.Consumer) || p.returnsStreamConsumer(m))
}

// returnsStreamConsumer reports whether Spring Cloud Stream can bind the result of a method to a topic.
func (p *Program) returnsStreamConsumer(m method) bool {
	_, result := classfile.Types(m.Descriptor)
	return result == "java/util/function/Consumer" && p.methodHas(m, frameworks.Bean) && m.class.Source != nil && m.class.Module.HasCloudStream()
}

// failures returns the failed writes that a routine swallows or throws: one of each kind, and of each class.
func (p *Program) failures(r *Routine, known map[*Routine][]Failure) (all []Failure) {
	if all, ok := known[r]; ok {
		return all
	}
	known[r] = nil // a recursive call adds nothing
	// A write in a handler keeps an earlier failure, and is not the routine's work.
	isWork := r.reach(entryBlock, noBlock)
	for at, b := range r.Blocks {
		if b.Call == nil || !isWork[at] {
			continue
		}
		for _, f := range p.failuresOf(b.Call, known) {
			f.Chain = slices.Concat([]*Call{b.Call}, f.Chain)
			f, isLeft := p.follow(f, at)
			isLikeEarlier := func(e Failure) bool { return e.typ == f.typ && (e.CaughtIn == nil) == (f.CaughtIn == nil) }
			if isLeft && !slices.ContainsFunc(all, isLikeEarlier) {
				all = append(all, f)
			}
		}
	}
	known[r] = all
	return all
}

// failuresOf returns the failures of a call, before its routine reacts.
func (p *Program) failuresOf(c *Call, known map[*Routine][]Failure) (all []Failure) {
	// The closure of a stream's consumer runs apart from the method that returns it, but is the listener itself.
	if c.Detaches(nil) && !p.returnsStreamConsumer(method{c.In.method, c.In.Class}) {
		return nil
	}
	if c.writes() {
		return []Failure{{}}
	}
	for _, t := range c.Targets {
		isAsynchronous := t.boundary.detaches() && !c.skipsProxy(t)
		if c.Kind == Invoke && !isAsynchronous {
			all = append(all, p.failures(t, known)...)
		}
	}
	return all
}

func (c *Call) writes() bool {
	return c.Kind == Outbox || c.Kind == Store && c.Verb != sqltext.Select || c.Kind == Change && c.MayRunIn(OpenTx)
}

// follow passes a failure through the routine whose block at has failed. It returns false if the routine deals with it.
func (p *Program) follow(f Failure, at int) (_ Failure, isLeft bool) {
	call := f.Chain[0]
	r := call.In
	switch {
	case call.Kind == Change: // the write fails at the commit, after the routine's own handlers
		return f, true
	case f.CaughtIn != nil:
		_, result := classfile.Types(f.Chain[1].In.method.Descriptor)
		mayReportFailure := result != "V"
		path := failurePath{r, at, at}
		reactsToResult := mayReportFailure && (path.keepsMessage() || path.firstThrow() != nil)
		isDealtWith := reactsToResult || path.withholdsAck()
		return f, !isDealtWith
	}
	for clauses := call.clauses; ; {
		i := slices.IndexFunc(clauses, func(c clause) bool { return p.catches(c, f.typ, r) })
		if i < 0 {
			return f, true
		}
		path := failurePath{r, at, clauses[i].handler.block}
		if !clauses[i].handler.isPassed() || path.retries() || path.keepsMessage() {
			return f, false
		}
		thrown := path.firstThrow()
		if thrown == nil {
			f.CaughtIn, f.CatchLine = r, clauses[i].line
			return f, !path.withholdsAck()
		}
		clauses, f.typ = thrown.clauses, cmp.Or(thrown.typ, f.typ) // these clauses come later in the code, so the loop ends
	}
}

// catches reports whether a clause catches a failed write, which may be wrapped in an exception of a class.
func (p *Program) catches(c clause, wrapper string, in *Routine) bool {
	isGeneral := slices.Contains([]string{"java/lang/Throwable", "java/lang/Exception", "java/lang/RuntimeException"}, c.typ)
	if wrapper != "" {
		return isGeneral || c.typ == wrapper || p.isSubtype(wrapper, c.typ, in.Class.Module)
	}
	return isGeneral || p.catalog.Has(c.typ, frameworks.WriteFailure)
}
