package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file classifies the results of calls whose bodies are not followed, and the operands that such calls change.

// result returns the origins of a call's result. v is the Call node, with the path of the wanted part of the result.
func (q *query) result(v trace.Value) origins {
	call := v.Ref
	callee := call.Def().Text
	switch { // a call may fit several cases, so the more specific ones come first
	case generates(call), q.ofEvent && call.Def().Key == note.EnvelopePackage+".NewEventID":
		return generatedBy(call)
	case runsStep(call):
		return only(Stable, "the stored result of a step")
	case namesAttempt(callee):
		return ofAttempt(callee)
	case hasEffect(call, catalog.ReadKey): // resp.Header.Get(…) is as doubtful as the response
		ofResponse := q.value(receiverOf(call)).ofKind(Doubtful)
		return ofRequest(call.Site()).mix(ofResponse)
	case selectsWithoutTable(call):
		return only(Unknown, "a query that reads no table")
	case hasEffect(call, catalog.Query, catalog.Read, catalog.Write, catalog.CacheRead):
		return q.row(call, anyColumn)
	case q.mayCreate(call):
		return only(Doubtful, "the result of "+callee+", which a repeat may create again")
	case returnsState(call):
		return only(Stable, "the result of "+callee)
	case classOf(call) != lineage.Opaque: // the result follows from the operands, since generates took the other classes
		return q.computed(v)
	case hasEffect(call, catalog.DeriveID): // from the operation in the context
		return q.operands(whole(call)).mix(only(Stable, callee))
	}
	return only(Unknown, "the result of "+callee)
}

func generatedBy(call trace.Ref) origins {
	return origins{{Kind: Fresh, Text: call.Def().Text, Position: call.Frame.Position(call.Def().At), generator: call}}
}

func (q *query) isPure(call trace.Ref) bool {
	return classOf(call) == lineage.Pure || q.ofEvent && classOf(call) == lineage.Computed && strings.HasSuffix(call.Def().Text, "Ptr")
}

// computed returns the origins of a result that depends only on the call's operands. A pure function keeps
// a fresh or constant operand fresh or constant. With any other function, such an operand becomes Unknown.
func (q *query) computed(call trace.Value) origins {
	isPure := q.isPure(call.Ref) || hasEffect(call.Ref, catalog.DeriveID)
	return q.operands(call).update(func(o *Origin) {
		isClock := o.Kind == Fresh && classOf(o.generator) == lineage.Clock
		needsPurity := o.Kind < Stable || o.Kind == Fresh // constant, empty or fresh
		// The operands lack the wanted field, but the function may still set that field in its result.
		maySetField := o.Kind == Absent && call.InField()
		switch {
		case isClock && truncatesToDay(call.Ref):
			*o = Origin{Kind: Periodic, Text: o.Text}
		case needsPurity && !isPure, maySetField:
			*o = Origin{Kind: Unknown, Text: "the result of " + call.Def().Text}
		}
	})
}

// operands returns the origins of a value that is computed from a call's receiver and arguments.
// It ignores an argument of type context.Context.
func (q *query) operands(call trace.Value) origins {
	found := absent()
	for i := range call.Def().In {
		if in := call.In(i); in.Def().Holds != lineage.Context {
			found = found.mix(q.values.Of(samePartOf(call, in)))
		}
	}
	return found
}

// after returns the origins of an operand that a call may have changed, given its origins before the call.
// In fill(&x), v is x after the call.
func (q *query) after(v trace.Value, before origins) origins {
	call := v.Maker()
	isID := slices.Equal(v.Fields(), []string{"ID"})
	switch {
	case call.Def().Fills(): // as rows.Scan(&x) and json.Unmarshal(data, &x) do
		operand := v.Def().Index
		return q.filled(call, operand, before)
	case before.unset(): // the call supplies the value
		return q.result(whole(call))
	case passedToUnknownCode(v.Ref) && before.atMostConstant():
		return only(Unknown, "what "+call.Def().Text+" does to its argument")
	case isID && before.atMostStable() && insertsByORM(call): // an ORM sets the id of the new row
		return q.row(call, anyColumn)
	}
	return before
}

// filled returns the origins that a call such as Scan or Decode leaves in an operand. The earlier
// value remains possible, because the input may lack a row or a field.
func (q *query) filled(call trace.Ref, operand int, before origins) origins {
	rows := receiverOf(call)
	scansResult := strings.HasSuffix(call.Def().Text, ".Scan") && rows.Def().Op == lineage.Result
	if scansResult && writeOf(rows.Maker()) != nil { // db.QueryRow("INSERT … RETURNING id").Scan(&id)
		column := operand - 1 // operand 0 is the receiver
		return q.row(rows.Maker(), column)
	}
	var found origins
	if followsFromOperands(call) && !isCatalogued(call) {
		found = q.decoded(call, operand)
	} else {
		found = q.result(whole(call))
	}
	return found.union(before.atLeast(Empty)).markFallbacks()
}

// decoded returns the origins of the input that a call decodes into the operand with the index filled.
// The input consists of the earlier operands, such as data in json.Unmarshal(data, &v).
func (q *query) decoded(call trace.Ref, filled int) origins {
	var found origins
	lastOperand := len(call.Def().In) - 1 // a decoder takes its target last, so this operand is never input
	for i := range min(filled, lastOperand) {
		found = found.mix(q.value(call.In(i)))
	}
	// If no operand carries data, the call gets its input from a place that is not followed.
	if found.atMostConstant() {
		return only(Unknown, "the input of "+call.Def().Text)
	}
	return found
}
