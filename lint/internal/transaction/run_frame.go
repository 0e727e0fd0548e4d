package transaction

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A frame is one call of a function.
type frame struct {
	fn     *link.Func
	scope  *abstractValue // has the local variables as its fields
	outer  *frame         // for a closure, the frame of the enclosing function
	caller *frame
	site   *link.Site // the call that this function is executing now

	depth           int
	irrelevantDepth int  // counts the consecutive frames up to this one whose functions lead to no database work
	guessed         bool // the function, or one of its callers, is one of several callees of a call
	inline          bool // the function is a literal that is called at once, as in func() { … }(); fn is the enclosing function
	captured        bool // a closure may outlive the call
	finished        bool // the call has returned

	start     mark // the heap at the entry
	exits     []exit
	deferred  []*wiring.Node // the calls of the defer statements so far
	condition *condition     // the branch condition that is being evaluated, or nil
}

// An exit is a path that leaves a function.
type exit struct {
	state   pathState
	results []valueSet
	failed  bool // the last result is an error
}

// enter runs the body of a function, and returns its results. A path that returns an error adds only
// that error: the other results and the state come from the paths that succeed, if there are any.
func (r *run) enter(f *frame, body *wiring.Node, recv valueSet, args []valueSet) []valueSet {
	r.push(f)
	if isMethod(f.fn) && !f.inline {
		args = append([]valueSet{recv}, args...)
	}
	r.bind(body.Params(), args)

	firstUse := len(r.uses)
	if reachesEnd := r.block(body.Kids); reachesEnd {
		f.exits = append(f.exits, exit{state: r.stateSince(f.start)})
	}
	r.undo(f.start) // each exit has saved its own state, and the join below merges these states
	results := f.results()
	r.joinStates(f.start, f.exitStates())
	for _, deferred := range slices.Backward(f.deferred) {
		r.statement(deferred) // the function returns, whether or not the path continues
	}

	if !f.inline {
		// The uses of the function are complete, so its outbox inserts can be paired with its writes.
		r.judgeRows(r.uses[firstUse:])
		r.doubtSafeRows(r.uses[firstUse:])
	}
	r.top = f.caller
	f.finished = true
	return results
}

// push makes a frame the top of the stack.
func (r *run) push(f *frame) {
	f.caller = r.top
	f.start = r.mark()
	f.scope = r.allocate(abstractValue{})[0]
	r.top = f
	if f.caller == nil {
		return
	}
	f.depth = f.caller.depth + 1
	f.guessed = f.caller.guessed
	if !isRelevant(f.fn) {
		f.irrelevantDepth = f.caller.irrelevantDepth + 1
	}
}

// bind defines the parameters of the top frame. A parameter without an argument is unknown.
func (r *run) bind(names []string, args []valueSet) {
	for i, name := range names {
		v := unknown()
		if i < len(args) {
			v = args[i]
		}
		r.set(cell{r.top.scope, name}, v)
	}
}

// succeeds reports whether some path leaves the function without an error.
func (f *frame) succeeds() bool {
	return slices.ContainsFunc(f.exits, func(e exit) bool { return !e.failed })
}

// exitStates returns the states with which the caller goes on: those of the successful exits, or of all exits if each
// one fails. It deletes the local variables from these states, unless a closure or a deferred call may read them.
func (f *frame) exitStates() (states []pathState) {
	succeeds := f.succeeds()
	localsAreDead := !f.captured && f.deferred == nil
	for _, e := range f.exits {
		if e.failed && succeeds {
			continue
		}
		if localsAreDead {
			maps.DeleteFunc(e.state.cells, func(c cell, _ valueSet) bool { return c.owner == f.scope })
		}
		states = append(states, e.state)
	}
	return states
}

// results joins the results of the exits. If some exit succeeds, an exit such as `return nil, err` adds only its error,
// because a caller is assumed to test the error before it uses another result.
func (f *frame) results() (results []valueSet) {
	succeeds := f.succeeds()
	for _, e := range f.exits {
		addsOnlyError := e.failed && succeeds
		for i, v := range e.results {
			if i == len(results) {
				results = append(results, nil)
			}
			isError := e.failed && i == len(e.results)-1
			if isError || !addsOnlyError {
				results[i] = join(results[i], v)
			}
		}
	}
	return results
}

// activeCalls counts the calls of a function on the stack that ends in this frame.
func (f *frame) activeCalls(fn *link.Func) (n int) {
	for ; f != nil; f = f.caller {
		if f.fn == fn && !f.inline {
			n++
		}
	}
	return n
}

// variable returns the cell of a variable that the top function, or a function around it, has defined.
func (r *run) variable(name string) (cell, bool) {
	for f := r.top; f != nil; f = f.outer {
		if c := (cell{f.scope, name}); r.cells[c] != nil {
			return c, true
		}
	}
	return cell{}, false
}
