package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A Tracer finds the origins of the keys of requests. Package trace follows the values,
// and [valueAnalysis] and [keySearch] classify them.
type Tracer struct {
	trace.Walk
	program *link.Program
}

// NewTracer returns the tracer of a program's keys.
func NewTracer(p *link.Program) *Tracer {
	walk := trace.Walk{Tracer: trace.Of(p), Reach: trace.AllCallers, Unbox: true, Stop: needsNoSources}
	return &Tracer{Walk: walk, program: p}
}

// needsNoSources reports whether the kind of a value does not depend on its sources.
func needsNoSources(v trace.Value) bool {
	if v.Def().Op == lineage.Result {
		return generates(v.Maker())
	}
	return v.Def().Op == lineage.Global
}

// Key returns the origins of the key that reaches the call at the end of an effect, one for each
// kind of path. isKey reports whether the receiver takes a field or header for its key.
func (t *Tracer) Key(e *link.Effect, isKey func(name string) bool) []Origin {
	q := t.newQuery()
	q.isKey = isKey
	q.contextCarriesKey = e.Kind == catalog.RPC || e.Described().Notes[note.Context] != ""
	q.topLevelOnly = e.Described().Notes[note.Keyed] != ""

	hops := t.hopsToRequest(e)
	for _, hop := range hops {
		if hop.Found {
			q.callsToRequest = append(q.callsToRequest, hop.Call)
		}
	}
	last := len(hops) - 1
	found := q.keyInRequest(hops[last])
	// Any function on the path may have stored a fresh key before its call, or may retry that call.
	for _, hop := range slices.Backward(hops[:last]) {
		if hop.Enters {
			found = q.atCall(hop.Call, found)
		}
	}
	return found.unseenAsAbsent().update(q.conclude)
}

// hopsToRequest returns the path of an effect up to the first callee without a body,
// which is the method of a library or of a generated client.
func (t *Tracer) hopsToRequest(e *link.Effect) []trace.Hop {
	hops := t.Hops(e)
	for i, hop := range hops {
		inCallee := hop.Effect.Next
		if inCallee == nil || !hop.Found {
			continue
		}
		if callee := t.Declaration(inCallee.Site.In.Key); !callee.HasBody() {
			return hops[:i+1]
		}
	}
	return hops
}

// keyInRequest searches the operands of the call that sends a request.
func (q *query) keyInRequest(hop trace.Hop) origins {
	e := hop.Effect
	if !hop.Found || slices.ContainsFunc(e.Site.Targets, isLibraryCallback) {
		return only(Unknown, "the arguments of "+e.Sink)
	}
	// The receiver is searched in req.Post(url). It is a mere client in client.Do(req), in an RPC,
	// and in the call of an SDK that takes its key in an argument (topLevelOnly).
	_, takesRequest := e.Described().Roles[catalog.Req]
	receiverIsClient := takesRequest || e.Kind == catalog.RPC || q.topLevelOnly
	var found origins
	for i := range hop.Call.Def().In {
		if isReceiver := i == 0; isReceiver && receiverIsClient {
			continue
		}
		found = found.mix(q.keyIn(hop.Call.In(i)).unseenAsAbsent())
	}
	return q.atCall(hop.Call, found.orAbsent())
}

// conclude gives an origin one of the exported kinds, now that the whole key has been evaluated.
func (q *query) conclude(o *Origin) {
	if o.Kind == justStored && q.findsAgain(*o) {
		o.Kind = Stable
	}
	o.marks = marks{} // the marks only tell origins apart during the query
	switch {
	case o.Kind == justStored && len(o.lookups) > 0:
		o.doubt(", but the lookup before it is not seen to select that row")
	case o.Kind == justStored:
		o.doubt(", but a repeat does not look it up and gets a new one")
	case o.Kind == setting || o.Kind == hidden:
		o.Kind = Unknown
	case o.Kind == Stable && q.sharedInLoop():
		o.doubt(", and is the same for the different payments of a loop")
	}
}

// isLibraryCallback reports whether a target is a library's function that the site passes as an argument and does not call.
func isLibraryCallback(t link.Target) bool { return t.Library && t.Arg >= 0 }
