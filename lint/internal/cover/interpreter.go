package cover

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A run proves nothing once it exceeds one of these limits.
const (
	maxSteps = 2_000_000
	maxDepth = 200 // of nested calls
)

// An interpreter executes the wiring of one program on abstract values.
type interpreter struct {
	Facts
	*index
	mode
	memory
	callStack
	pathState
	requestState

	steps   int            // the work so far, which maxSteps bounds
	entries []*wiring.Node // the functions that the setup calls with unknown arguments
	routers []*value       // the root routers that have routes
	proofs  Proofs         // the results for the requests that were sent so far
}

// A mode selects the variant of the analysis. The zero mode is the strict proof.
type mode struct {
	// lenient weakens the test of a middleware. The middleware passes if some path may read the
	// idempotency key and some path rejects a request. Such a route is doubtful, not proved.
	lenient bool
	// pairing serves [Pair], which finds the handlers behind each middleware. A middleware then counts even
	// if only some paths register it, and a call of a handler records the handler instead of running it.
	pairing bool
}

func newInterpreter(funcs []*link.Func, facts Facts) *interpreter {
	return &interpreter{
		Facts:     facts,
		index:     newIndex(funcs),
		memory:    memory{escaped: map[*value]bool{}},
		callStack: callStack{active: map[*wiring.Node]int{}},
	}
}

// exhausted reports whether the run has exceeded its limit of steps.
func (in *interpreter) exhausted() bool { return in.steps > maxSteps }

// setUp executes each entry point, which registers the routes. Each entry point starts
// with unknown package variables.
func (in *interpreter) setUp(funcs []*link.Func) {
	in.openRegion() // the outermost region, which never closes
	for _, code := range in.entryPoints(funcs) {
		in.addEntry(code)
	}
	for i := 0; i < len(in.entries); i++ { // an entry point may add further entry points
		in.globals = unknown()
		in.cellsByField = map[string][]*cell{}
		in.callFromExternalCode(&value{code: in.entries[i]})
	}
}

// addEntry makes a function an entry point.
func (in *interpreter) addEntry(code *wiring.Node) {
	if !slices.Contains(in.entries, code) {
		in.entries = append(in.entries, code)
	}
}

// A pathState holds the facts about the paths that lead to the current point.
type pathState struct {
	keyRead     bool // every path has read the idempotency key
	unreachable bool // no path leads here
}

// maybe executes code that runs on some paths only. The path state is unchanged afterwards.
func (in *interpreter) maybe(run func()) {
	outer := in.region
	before := in.pathState
	in.openRegion()
	run()
	in.closeRegionsIn(outer)
	in.pathState = before
}

// oneOf executes n alternatives and joins their path states.
// The key is read afterwards if each alternative that continues has read the key.
func (in *interpreter) oneOf(n int, run func(i int)) {
	joined := pathState{keyRead: true, unreachable: true} // the state of no path at all
	for i := range n {
		in.maybe(func() {
			run(i)
			if !in.unreachable {
				joined.keyRead = joined.keyRead && in.keyRead
				joined.unreachable = false
			}
		})
	}
	in.pathState = joined
}
