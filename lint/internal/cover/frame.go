package cover

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A callStack holds the interpreter's state about the calls in progress.
type callStack struct {
	depth       int                  // the number of calls in progress
	active      map[*wiring.Node]int // the number of calls in progress, by function
	lastResults []*value             // the constants among the results of the last call; nil after an external call
}

// A frame is the state of one call of a function.
type frame struct {
	vars          map[string]*cell
	returns       [][]*value // the results of each executed return statement
	returnsUnread bool       // some path returns before it has read the idempotency key
}

// newFrame binds the parameters of a function. If args is nil, the arguments are unknown.
func newFrame(fn *value, args []*value) *frame {
	f := &frame{vars: map[string]*cell{}}
	maps.Copy(f.vars, fn.captured)
	operands := slices.Concat(fn.receiver, args)
	for i, param := range fn.code.Params() {
		name, variadic := strings.CutSuffix(param, wiring.Variadic)
		knowsRest := args != nil && i <= len(operands) // operands[i:] holds all remaining arguments, and may be empty
		if variadic && knowsRest {
			f.define(name, &value{isList: true, items: operands[i:]})
		} else if i < len(operands) {
			f.define(name, operands[i])
		}
	}
	return f
}

// define creates a local variable.
func (f *frame) define(name string, v *value) { f.vars[name] = &cell{value: v} }

// variable returns the cell of a local variable. A variable without a definition is unknown.
func (f *frame) variable(name string) *cell {
	if f.vars[name] == nil {
		f.define(name, unknown())
	}
	return f.vars[name]
}

// firstResult returns the join of the first results of all return statements.
func (f *frame) firstResult() *value {
	var first []*value
	for _, results := range f.returns {
		first = append(first, results[0])
	}
	return join(first...)
}

// constantResults returns a value for each result. The value is a constant if all return statements agree on one.
func (f *frame) constantResults() (merged []*value) {
	for _, results := range f.returns {
		for i, v := range results {
			if isFirstValue := i == len(merged); isFirstValue {
				merged = append(merged, &value{known: v.constant()})
			} else if merged[i].known != v.constant() {
				merged[i].known = noConstant
			}
		}
	}
	return merged
}

// invoke executes a function and returns its first result. If args is nil, the arguments are unknown.
func (in *interpreter) invoke(fn *value, args []*value) *value {
	if in.isRecursion(fn, args) { // the call counts as external, and the function becomes an entry point
		in.addEntry(fn.code)
		in.reachUnknownHandler()
		in.escape(slices.Concat(fn.receiver, args)...)
		return unknown()
	}
	f := newFrame(fn, args)
	in.executeBody(f, fn.code)
	in.joinReturns(f)
	in.lastResults = f.constantResults()
	return f.firstResult()
}

// joinReturns joins the paths that have returned from a call with the path that reaches the end of the body.
// The key is read afterwards if each of these paths has read the key.
func (in *interpreter) joinReturns(f *frame) {
	if len(f.returns) == 0 {
		return
	}
	endsUnread := !in.unreachable && !in.keyRead
	in.keyRead = !endsUnread && !f.returnsUnread
	in.unreachable = false
}

// isRecursion reports whether a call is recursive. A request that passes through two
// handlers with the same code, as in logged(logged(h)), is no recursion.
func (in *interpreter) isRecursion(fn *value, args []*value) bool {
	hasUnknownArgs := args == nil // as when serveFunc gives a handler the request
	servesRequest := in.inRequest() && hasUnknownArgs && fn.shape == wiring.Handler
	return in.active[fn.code] > 0 && !servesRequest
}

// executeBody executes the statements of a function, and closes the regions that the statements leave open.
func (in *interpreter) executeBody(f *frame, code *wiring.Node) {
	in.depth++
	if in.depth > maxDepth {
		in.steps = maxSteps // the next step exceeds the limit, which ends the run
	}
	outer := in.region
	in.active[code]++
	in.evalAll(f, code.Kids)
	in.active[code]--
	in.closeRegionsIn(outer)
	in.depth--
}
