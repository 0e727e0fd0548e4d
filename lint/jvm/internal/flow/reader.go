package flow

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// The limits of one routine, with its lambdas.
const (
	maxCalls   = 2000
	maxNesting = 32
	maxWork    = 2_000_000 // instructions read, and values copied
)

// A reader builds the control-flow graph of one routine. It interprets the method's bytecode over
// abstract values, and inlines lambdas and compiler helpers. A [frame] interprets each inlined body.
type reader struct {
	*Program
	routine  *Routine
	module   *project.Module
	current  int                 // the block that control has reached
	closures []*closure          // the closures that the routine creates
	changed  map[string][]string // by table, the fields of entities that were assigned so far
	work     int                 // the effort spent so far, which maxWork bounds
}

// A place is the context of some code within its routine.
type place struct {
	scope    *scope // the innermost transaction scope; nil for the routine's own
	line     int
	ownLines bool // the code's line numbers refer to the routine's source file
	inLoop   bool
	nesting  int       // the depth of inlining
	handlers []*target // the enclosing exception handlers
	clauses  []clause  // the enclosing catch clauses, also those around a transaction's closure
}

// entryBlock is the index of the block at which a routine begins.
const entryBlock = 0

func newReader(p *Program, r *Routine) *reader {
	r.Blocks = []Block{{}}
	return &reader{Program: p, routine: r, module: r.Class.Module, changed: map[string][]string{}}
}

// readMethod builds the graph of the routine.
func (r *reader) readMethod() {
	m := method{r.routine.method, r.routine.Class}
	parameters, _ := classfile.Types(m.Descriptor)
	if r.methodHas(m, frameworks.Lifecycle) {
		r.addLifecycleWrite(m, parameters)
	}
	returned, returnLine := r.inline(m, entryValues(m, parameters), place{ownLines: true})
	r.routine.returnsLoaded, r.routine.returns = returned.loaded, returned.origin()
	r.routine.returnsKey = returned.key
	r.markSwallowed()
	r.sendResult(m, returned, returnLine)
	r.runUnusedClosures()
	for _, c := range r.routine.Calls {
		c.Line = cmp.Or(c.Line, r.routine.Line)
	}
	if len(r.routine.Calls) == 0 {
		r.routine.Blocks = nil
	}
}

// entryValues returns the receiver and the parameters of a routine's own method.
func entryValues(m method, parameters []string) (values []value) {
	if !m.Flags.Has(classfile.Static) {
		values = append(values, value{typ: m.class.Name, self: true})
	}
	for i, typ := range parameters {
		values = append(values, value{typ: typ, param: i + 1})
	}
	for i := range values {
		values[i].from = &origin{root: i + 1}
	}
	return values
}

// runUnusedClosures reads the closures that the routine only returns or stores. Such a closure runs
// at another time, so it gets a branch of its own from the entry, outside of any transaction.
func (r *reader) runUnusedClosures() {
	for i := 0; i < len(r.closures); i++ { // a closure may create further closures
		if c := r.closures[i]; !c.used {
			r.current = entryBlock
			r.run(c, nil, place{line: c.line, nesting: 1, scope: &scope{propagation: leaves}})
		}
	}
}

// markSwallowed sets Swallowed for each call whose exception handler can reach a normal return, and EndsInThrow.
// The current block must be the routine's exit. A backward edge is assumed to reach it.
func (r *reader) markSwallowed() {
	blocks := r.routine.Blocks
	returns := make([]bool, len(blocks))
	for i, b := range slices.Backward(blocks) {
		leadsToReturn := func(next int) bool {
			isBackward := next <= i
			return isBackward || returns[next]
		}
		isExit := i == r.current
		returns[i] = isExit || slices.ContainsFunc(b.Next, leadsToReturn)
	}
	for _, c := range r.routine.Calls {
		c.Swallowed = slices.ContainsFunc(blocks[c.fails].Catch, func(handler int) bool { return returns[handler] })
		c.EndsInThrow = !returns[c.fails]
	}
}

// appendBlock appends a block to the current block, and continues there. The call may be nil.
// Each handler gets an exceptional edge from the new block.
func (r *reader) appendBlock(call *Call, handlers []*target) {
	blocks := r.routine.Blocks
	blocks[r.current].Next = append(blocks[r.current].Next, len(blocks))
	r.current = len(blocks)
	r.routine.Blocks = append(blocks, Block{Call: call})
	for _, handler := range handlers {
		handler.catches = append(handler.catches, r.current)
	}
}

// add appends a call to the routine, and returns the call. Beyond maxCalls, it only marks the routine as too long.
func (r *reader) add(call *Call, at place) *Call {
	call.In, call.Line, call.scope = r.routine, at.line, at.scope
	call.InLoop = call.InLoop || at.inLoop
	call.clauses = at.clauses
	if len(r.routine.Calls) == maxCalls {
		r.routine.TooLong = true
		return call
	}
	r.routine.Calls = append(r.routine.Calls, call)
	r.appendBlock(call, at.handlers)
	call.fails = r.current
	return call
}

// joinAt adds the block that joins the predecessors of a target, and continues there.
func (r *reader) joinAt(t *target) {
	blocks := r.routine.Blocks
	t.block = len(blocks)
	for _, from := range t.jumps {
		blocks[from].Next = append(blocks[from].Next, t.block)
	}
	for _, from := range t.catches {
		blocks[from].Catch = append(blocks[from].Catch, t.block)
	}
	r.current = t.block
	r.routine.Blocks = append(blocks, Block{})
}

// as returns the value with a declared type, unless the value's own type is more specific.
func (v value) as(typ string) value {
	widensToObject := typ == object && v.typ != ""
	widensToPlatform := isPlatform(typ) && !isPlatform(v.typ)
	if !v.exact && !widensToObject && !widensToPlatform {
		v.typ = typ
	}
	return v
}
