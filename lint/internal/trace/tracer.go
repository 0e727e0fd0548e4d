// Package trace answers where a value comes from, and where it goes. It follows the graphs of
// package lineage across calls, function values, fields and package variables.
//
// [Walk.Sources] takes one step back from a value. [Walk.Origins] repeats that step and returns the ends,
// and an [Evaluation] repeats it and computes an abstract value on the way. [Walk.Uses] goes forward.
// [Expand] walks the coarser values of function summaries.
//
// The analyses of keys, payloads and arguments add their knowledge of libraries. They treat a value
// that is not followed as undecided.
//
// Terms:
//   - Capitalised words such as Part, After and Box are the operations and forms of nodes in package lineage.
//   - A [Frame] is a function during one call, and a [Ref] is a node in a frame.
//   - A [Value] is a Ref with an access path: req.Header["Key"] is the node req with the path Header, Key.
//   - A source is one step back from a value. An origin is a value at which the steps end.
//   - A parameter is open if its caller is not chosen yet.
//   - A value is lost if a limit or unknown code ends the trace.
//   - The key of a function is its unique name in package link.
package trace

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/link"
)

// A Tracer follows the values of one program. It is not safe for concurrent use.
type Tracer struct {
	funcs        map[string][]*link.Func // by the key of their declaration
	declarations map[string]*Declaration
	labelled     map[string][]string // keys of declarations by label; built on first use
	frames       map[Frame]*Frame
	callees      map[cacheKey]resolution
	callers      map[cacheKey][]*Context
	changes      map[change]bool

	nesting  int // the number of queries in progress
	steps    int // of all queries
	lastStep int // the value of steps at which the outermost query must end
}

// A cacheKey holds the inputs of a search for callees or callers.
type cacheKey struct {
	Ref
	function string
	context  *Context
	reach    Reach
	only     Ref
}

// Of returns the tracer of a program, which all rules share.
func Of(p *link.Program) *Tracer { return link.Shared(p, newTracer) }

func newTracer(p *link.Program) *Tracer {
	t := &Tracer{
		funcs:        map[string][]*link.Func{},
		declarations: map[string]*Declaration{},
		frames:       map[Frame]*Frame{},
		callees:      map[cacheKey]resolution{},
		callers:      map[cacheKey][]*Context{},
		changes:      map[change]bool{},
	}
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		key := naming.Declaration(f.Key)
		t.funcs[key] = append(t.funcs[key], f)
	}
	return t
}

// A Reach says how a walk treats a parameter whose caller is not given.
type Reach int

// The reaches.
const (
	Bound      Reach = iota // the walk ends, and returns the parameter with Value.Open set
	AllCallers              // the walk goes on in each caller
	AllStores               // like AllCallers, but a field has every value that the program stores in that field
)

// A Walk is a tracer with the options for following values. A Walk is passed by value, so a method may change
// the options of its own copy. All copies point to one Tracer, and so share its caches and its count of steps.
type Walk struct {
	*Tracer
	Context *Context         // the callers that are chosen so far; may be nil
	Reach   Reach            // what the walk does at a parameter without a chosen caller
	Unbox   bool             // the walk goes on to the value in an interface
	Only    Ref              // a conversion to an interface; if a value has this origin, the walk ignores its other origins
	Stop    func(Value) bool // the walk also ends at these values; may be nil
}

func (w Walk) stopsAt(v Value) bool { return w.Stop != nil && w.Stop(v) }

// Limits of one query, including the queries that it starts.
const (
	maxSteps   = 3_000
	maxNesting = 12
)

// beginQuery starts a query. The outermost query gets maxSteps steps, which the queries within it also spend.
func (t *Tracer) beginQuery() {
	t.nesting++
	if isOutermost := t.nesting == 1; isOutermost {
		t.lastStep = t.steps + maxSteps
	}
}

func (t *Tracer) endQuery() { t.nesting-- }

// spendStep counts one step of the current query, for all walks of the tracer.
func (t *Tracer) spendStep() { t.steps++ }

// exhausted reports whether the current query has passed a limit.
func (t *Tracer) exhausted() bool { return t.steps > t.lastStep || t.nesting > maxNesting }
