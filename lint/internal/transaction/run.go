package transaction

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// A run is one abstract interpretation of a function, callees included.
type run struct {
	*heap
	code    *codeIndex
	request *requestState
	limit   int // the most steps that the run may take

	root, top *frame         // the bottom and the top of the call stack
	globals   *abstractValue // has the package variables as its fields
	goroutine int            // identifies the present goroutine; 0 is the goroutine in which the run starts

	begun   []*abstractValue // the transactions that were begun or lent so far
	uses    []*use           // the database statements that were executed so far
	lentEnd *use             // the first commit or rollback of pavedroad's transaction

	pairs  map[*link.Site][]Pair      // see outcome
	leaked map[carrier]evctl.Position // see outcome
}

// An outcome is the part of a run that proofs need. The whole run can take tens of megabytes.
type outcome struct {
	steps, limit int
	finished     bool  // a higher limit would change nothing
	failure      error // the panic that ended the run

	// pairs holds the judged pairs of a write and an outbox insert, by the call that leads to the insert.
	pairs map[*link.Site][]Pair
	// assumed lists the context keys and fields (carriers) in which, by assumption, no caller passes a transaction.
	assumed []carrier
	// leaked lists the carriers in which the function hands a transaction to unknown code, with the call that does so.
	leaked map[carrier]evctl.Position
	// handler is set only if the function is a handler of pavedroad.
	handler handlerOutcome
}

// execute runs the function of a task, with external values as the receiver and the arguments.
func execute(code *codeIndex, t task, limit int) outcome {
	r := newRun(code, t.fn, limit)
	args := make([]valueSet, len(t.fn.Params))
	for i := range args {
		args[i] = parameter()
	}
	if t.purpose == forInboxHandler && len(args) > 1 {
		args[1] = r.lend() // the handler is a func(ctx, tx, event)
	}
	if body := code.body(t.fn); body != nil {
		results := r.enter(r.root, body, external(), args)
		if isClosure(t.fn) {
			r.escape(t.fn.Pos, results...) // the closure may return to a library
		}
	}

	o := outcome{steps: r.steps, limit: limit, finished: r.hasSteps(), pairs: r.pairs, assumed: r.assumed, leaked: r.leaked}
	if t.purpose == forInboxHandler || t.purpose == forRequestHandler {
		o.handler = r.handlerOutcome()
	}
	return o
}

func newRun(code *codeIndex, f *link.Func, limit int) *run {
	h := &heap{cells: map[cell]valueSet{}}
	return &run{
		heap:    h,
		code:    code,
		request: newRequestState(h),
		limit:   limit,
		root:    &frame{fn: f},
		globals: external()[0],
		pairs:   map[*link.Site][]Pair{},
		leaked:  map[carrier]evctl.Position{},
	}
}

// hasSteps reports whether the run is still within its limit.
func (r *run) hasSteps() bool { return r.steps < r.limit }

// startGoroutine enters a new goroutine, and returns the function that leaves it.
func (r *run) startGoroutine() (leave func()) {
	outer := r.goroutine
	r.clock++ // the clock gives an identifier that no other goroutine has
	r.goroutine = r.clock
	return func() { r.goroutine = outer }
}

// escape records the transactions within values that go to code which is not followed, as in a middleware:
//
//	next.ServeHTTP(w, r.WithContext(context.WithValue(ctx, key, tx)))
func (r *run) escape(at evctl.Position, values ...valueSet) {
	for _, set := range values {
		for _, a := range set {
			r.escapeValue(at, a)
		}
	}
}

// escapeValue searches the fields of a struct, or the values of a context and its parents.
func (r *run) escapeValue(at evctl.Position, a *abstractValue) {
	const depth = 3 // a transaction that is nested deeper is missed
	switch a.kind {
	case kindStruct:
		if r.transactionsIn(depth, valueSet{a}) != nil {
			r.leaked[fieldCarrier] = at
		}
	case kindContext:
		for key, v := range a.fields {
			if r.transactionsIn(depth-1, v) != nil {
				r.leaked[carrier(key)] = at
			}
		}
		r.escape(at, a.from) // the parent context
	}
}
