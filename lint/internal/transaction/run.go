package transaction

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// Limits of one run.
const (
	maxDepth = 40 // of calls
	maxIdle  = 4  // nested calls of functions that lead to no write
)

// A run is one symbolic execution of a function.
type run struct {
	*index
	memory
	outcome
	root, top *frame
	world     *thing // holds the package variables, and the cells of the run itself
	begun     []*thing
	unwritten *use // stands for no write
	goroutine int  // tells the present one from others; 0 for that of the root

	uses       []*use
	refusal    *Refusal
	resumption resumption
	mayRetry   bool // see turns
	ending     *use // the first commit or rollback of the transaction of pavedroad
}

// An outcome is what the index keeps of a run. The rest can take tens of megabytes for one function.
type outcome struct {
	steps    int
	limit    int  // of steps
	finished bool // a higher limit would change nothing
	handler  handlerOutcome
	verdicts map[*link.Site][]Pair      // by the call that leads to the outbox
	assumed  []carrier                  // that are taken to bring no transaction from outside
	leaked   map[carrier]evctl.Position // where each takes a transaction to code that is not followed
}

// A frame is one call of a function.
type frame struct {
	fn       *link.Func
	scope    *thing
	outer    *frame // of the function around a closure
	caller   *frame
	site     *link.Site // of the call that is in progress
	depth    int
	idle     int
	guessed  bool // the function, or one of its callers, is one of several callees of a call
	inline   bool // a literal that is called where it stands, whose sites are those of fn
	finished bool
	captured bool // a closure may outlive the call

	start     mark
	exits     []exit
	deferred  []*wiring.Node
	condition *condition // that is being evaluated
}

type exit struct {
	way
	results []value
	failed  bool
}

// execute runs a function whose parameters and receiver come from outside.
func (x *index) execute(t task, limit int) outcome {
	r := x.start(t.fn, t.purpose == forInboxHandler, limit)
	r.finished = r.complete()
	if t.purpose == forInboxHandler || t.purpose == forRequestHandler {
		r.handler = r.handlerOutcome()
	}
	return r.outcome
}

// start runs a function. The second parameter of an inbox's handler is pavedroad's transaction.
func (x *index) start(f *link.Func, inbox bool, limit int) *run {
	r := &run{index: x, memory: memory{cells: map[cell]value{}}, unwritten: &use{}}
	r.outcome = outcome{limit: limit, verdicts: map[*link.Site][]Pair{}, leaked: map[carrier]evctl.Position{}}
	r.root, r.world = &frame{fn: f}, r.outside(false)[0]
	r.set(cell{r.world, lentCell}, r.make(thing{kind: tx, lent: true}))
	r.set(cell{r.world, wroteCell}, nothing())
	args := make([]value, len(f.Params))
	for i := range args {
		args[i] = r.outside(true)
	}
	if inbox && len(args) > 1 {
		args[1] = r.lend()
	}
	if x.body(f) == nil {
		return r
	}
	results := r.enter(r.root, x.body(f), r.outside(false), args)
	if f.Outer != "" {
		r.handOn(f.Pos, results...)
	}
	return r
}

func (o outcome) complete() bool { return o.steps < o.limit }

// enter runs the body of a function and returns its results. Paths that return an error add only
// that error: the other results and the state are those of the paths that succeed.
func (r *run) enter(f *frame, code *wiring.Node, recv value, args []value) (results []value) {
	f.caller, f.start = r.top, r.mark()
	f.scope = r.make(thing{})[0]
	if f.caller != nil {
		f.depth, f.guessed = f.caller.depth+1, f.caller.guessed
		if !acts(f.fn) {
			f.idle = f.caller.idle + 1
		}
	}
	if f.fn.Recv != "" && f.fn.Outer == "" && !f.inline {
		args = append([]value{recv}, args...)
	}
	for i, name := range code.Names {
		if r.set(cell{f.scope, name}, anything()); i < len(args) {
			r.cells[cell{f.scope, name}] = args[i]
		}
	}
	r.top = f
	first := len(r.uses)
	if r.block(code.Kids) {
		f.exits = append(f.exits, exit{way: r.since(f.start)})
	}
	r.undo(f.start)
	succeeds := slices.ContainsFunc(f.exits, func(e exit) bool { return !e.failed })
	var ways []way
	for _, e := range f.exits {
		for i, v := range e.results {
			if i == len(results) {
				results = append(results, nil)
			}
			if !e.failed || !succeeds || i == len(e.results)-1 {
				results[i] = union(results[i], v)
			}
		}
		for c := range e.cells {
			if c.of == f.scope && !f.captured && f.deferred == nil {
				delete(e.cells, c)
			}
		}
		if !e.failed || !succeeds {
			ways = append(ways, e.way)
		}
	}
	r.merge(f.start, ways)
	for _, call := range slices.Backward(f.deferred) {
		r.statement(call)
	}
	if !f.inline {
		r.pair(r.uses[first:])
		r.otherSteps(r.uses[first:])
	}
	r.top, f.finished = f.caller, true
	return results
}

// fork begins a goroutine, and returns what ends it.
func (r *run) fork() func() {
	outer := r.goroutine
	r.clock++
	r.goroutine = r.clock
	return func() { r.goroutine = outer }
}

func (r *run) block(list []wiring.Node) bool {
	for i := range list {
		if !r.statement(&list[i]) {
			return false
		}
	}
	return true
}

// statement reports whether the path goes on.
func (r *run) statement(n *wiring.Node) bool {
	f := r.top
	switch n.Op {
	case wiring.Block, wiring.Jumps:
		return r.block(n.Kids)
	case wiring.Branch:
		if n.Name == wiring.Deferred {
			f.deferred = append(f.deferred, &n.Kids[1])
			return true
		}
		if n.Name == wiring.Go {
			defer r.fork()()
		}
		return r.branch(n)
	case wiring.Loop, wiring.Each:
		r.forget(n)
		return r.either(func() bool { return r.turns(n) }, func() bool { return true })
	case wiring.Define:
		r.set(cell{f.scope, n.Name}, r.value(&n.Kids[0]))
	case wiring.Assign:
		half := len(n.Kids) / 2
		for i, v := range r.values(n.Kids[half:]) {
			r.assign(&n.Kids[i], v)
		}
	case wiring.Return, wiring.Stop:
		if n.Name == wiring.Abort {
			return true
		}
		e := exit{results: r.values(n.Kids), failed: n.Name == wiring.Failed}
		if last := len(e.results) - 1; e.failed {
			e.results[last] = r.fail("", e.results[last])
		}
		e.way = r.since(f.start)
		if r.steps += len(e.cells); n.Op == wiring.Return || e.failed {
			f.exits = append(f.exits, e)
		}
		return false
	default:
		r.value(n)
	}
	return r.complete()
}

// forget makes the constants unknown that a loop assigns, because not all of its turns are run.
func (r *run) forget(loop *wiring.Node) {
	visit(loop, func(n *wiring.Node) {
		for i := 0; n.Op == wiring.Assign && i < len(n.Kids)/2; i++ {
			if to := &n.Kids[i]; to.Op == wiring.Var {
				if c, ok := r.variable(to.Name); ok && (r.cells[c].all(constant) || r.cells[c].all(null)) {
					r.set(c, anything())
				}
			}
		}
	})
}

// branch runs the arms that the condition allows.
func (r *run) branch(n *wiring.Node) bool {
	c := &condition{}
	r.top.condition = c
	may, mayNot := r.value(&n.Kids[0]).present()
	r.top.condition = nil
	var arms []func() bool
	for i, possible := range []bool{may, mayNot} {
		if possible {
			arms = append(arms, func() bool {
				r.narrow(&n.Kids[0], i == 0)
				if negated := n.Kids[0].Name == "!"; negated == (i == 1) {
					defer r.lateAfterFailure(c.failures())()
					defer r.afterFailure(c)()
				}
				return r.statement(&n.Kids[1+i])
			})
		}
	}
	if c.testsPoint {
		return r.guardedByPoint(arms)
	}
	return r.either(arms...)
}

// narrow removes the alternatives of variables that the outcome of a condition excludes.
func (r *run) narrow(n *wiring.Node, holds bool) {
	switch {
	case n.Op == wiring.Var:
		if c, ok := r.variable(n.Name); ok && !holds && n.Sort != wiring.Data {
			r.set(c, nothing())
		} else if ok {
			kept := slices.DeleteFunc(slices.Clone(r.cells[c]), func(t *thing) bool {
				may, mayNot := t.present()
				return holds && !may || !holds && !mayNot
			})
			if len(kept) > 0 && len(kept) < len(r.cells[c]) {
				r.set(c, kept)
			}
		}
	case n.Op != wiring.Operator:
	case n.Name == wiring.NotNil || n.Name == "!":
		r.narrow(&n.Kids[0], holds == (n.Name != "!"))
	case n.Name == "&&" && holds || n.Name == "||" && !holds:
		r.narrow(&n.Kids[0], holds)
		r.narrow(&n.Kids[1], holds)
	case n.Name == "&&" && n.Kids[1].Name == wiring.NotNil && n.Kids[1].Kids[0].Op == wiring.Field:
		if _, mayNot := r.value(&n.Kids[1]).present(); !mayNot { // stmt != nil && q.tx != nil, in sqlc's code
			r.narrow(&n.Kids[0], false)
		}
	}
}
