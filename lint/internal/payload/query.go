package payload

import (
	"cmp"

	"github.com/evctl/evctl/lint/internal/trace"
)

// A query examines values in one calling context, which is a chain of chosen callers. In the function
// send(topic string), the parameter topic is open: it has no value until the context chooses a call of send.
// A query that needs an open parameter returns that parameter as pending.
type query struct {
	*collector            // shared by all queries; its own Walk has no chosen caller
	walk       trace.Walk // the walk in this query's context
}

// resolved is the result of a query that needs no further caller.
func resolved() trace.Value { return trace.Value{} }

// pendingIfOpen returns an origin as pending if a further caller decides it, and otherwise resolved().
func pendingIfOpen(origin trace.Value) (pending trace.Value) {
	if origin.Open {
		return origin
	}
	return resolved()
}

// inEachContext runs a query, and repeats the query for each caller while its result is a pending parameter.
func (c *collector) inEachContext(run func(query) (pending trace.Value)) {
	c.Search(func(w trace.Walk) trace.Value { return run(query{c, w}) })
}

// forEachType runs a query once for each Box, as if that Box were the only value of its interface.
func (q query) forEachType(boxes []trace.Ref, run func(query) trace.Value) {
	for _, box := range boxes {
		narrowed := query{q.collector, q.wholeProgram()}
		narrowed.walk.Only = box
		run(narrowed) // the result is never pending, because the walk leaves no parameter open
	}
}

// wholeProgram returns a walk that leaves no parameter open. The walk continues in all callers that
// the context has not chosen, and in all stores to a field.
func (q query) wholeProgram() trace.Walk {
	w := q.walk
	w.Reach = trace.AllStores
	return w
}

// callerNames returns the names of the callers in the context.
func (q query) callerNames() (names []string) {
	for _, caller := range q.walk.Context.Chain() {
		if isNode(caller.Call) {
			names = append(names, functionName(caller.Call.Frame.Func))
		}
	}
	return names
}

// callSites returns the calls of the context, the innermost first. For a callback of a library,
// the call site is the call that registers the callback. An unknown call site is the zero Ref.
func (q query) callSites() (calls []trace.Ref) {
	for _, caller := range q.walk.Context.Chain() {
		calls = append(calls, cmp.Or(caller.Call, caller.Taker)) // Taker got the callback as an argument
	}
	return calls
}

// outermostCall returns the outermost call of the context that is not in a dependency, or else the node.
func (q query) outermostCall(node trace.Ref) trace.Ref {
	for _, caller := range q.walk.Context.Chain() {
		if isNode(caller.Call) && !caller.Call.Frame.Func.Dependency {
			node = caller.Call
		}
	}
	return node
}
