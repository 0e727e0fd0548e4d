package keys

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file searches a larger value, such as a request, for the key. Package trace drives the search through the
// methods Direct, Transfer, AtOrigin and Refine. The field Holds of a node says where its type has room for a key.

// maxSearchCallers bounds the chain of callers that may have put a key into a value.
const maxSearchCallers = 4

// A keySearch finds the key that stands anywhere in a value, such as a request, its headers or its options.
// It is a [trace.Analysis]. Once it has found the key, [valueAnalysis] classifies that key.
// The result is Absent for a value without a key, and unseen for a value whose contents the code does not show.
type keySearch struct{ *query }

// Direct ends the search at a value that is not followed, or whose type has no place for the key.
func (s keySearch) Direct(v trace.Value) (origins, bool) {
	switch n := v.Def(); {
	case v.Frame == nil:
		return notVisible(), true
	case s.beyondLimit(v):
		return tooManySources(), true
	case n.Holds == lineage.Context && !s.contextCarriesKey: // the remote API does not look in the context
		return absent(), true
	case n.Holds == lineage.Scalar && n.Op == lineage.Field: // a string or number, such as order.ID, has no named entries
		return absent(), true
	}
	return nil, false
}

// Transfer searches one source of a value. It searches a collection as a whole,
// because the name of an entry tells whether the entry is the key.
func (s keySearch) Transfer(v trace.Value, from trace.Source) origins {
	if isArgument(from) && callersClimbed(v.Frame) >= maxSearchCallers {
		return notVisible()
	}
	return s.crossCall(v, from, s.searches.Of(samePartOf(from.Value, from.Ref)))
}

// AtOrigin searches a value at which the trace ends, given the keys in its known sources.
func (s keySearch) AtOrigin(v trace.Value, known origins) origins {
	switch n := v.Def(); n.Op {
	case lineage.Unknown, lineage.Global:
		return notVisible()
	case lineage.Param:
		tooManyCallersUp := callersClimbed(v.Frame) >= trace.MaxCalls
		noKnownCaller := len(known) == 0
		if tooManyCallersUp || noKnownCaller {
			return notVisible()
		}
		return known
	case lineage.Result:
		return known.union(s.inResult(samePartOf(v, v.Maker())))
	case lineage.After:
		return afterCall(v.Ref, known)
	case lineage.Const:
		spellsKey := catalog.IsKeyName(n.Text) && strings.ContainsAny(n.Text, `="`) // in a query string or in JSON
		if spellsKey && !v.InField() {
			return only(Unknown, "a key inside a text")
		}
		return absent()
	case lineage.Part:
		found, _ := s.inPart(v) // a Part alone has no earlier key to replace
		return found.orAbsent()
	case lineage.Update:
		return s.inUpdate(v).orAbsent()
	}
	return mixInputs(nil, s.searches, v).orAbsent()
}

// afterCall returns the keys in x after f(&x), given the keys in its known sources.
// If the call may have put a key into x, the contents of x count as unseen.
func afterCall(x trace.Ref, known origins) origins {
	if before := x.In(0); before.Def().Op == lineage.Zero { // var x T; fill(&x)
		return notVisible()
	}
	canHoldKey := x.Def().Holds == lineage.Carrier // a type such as http.Header
	if passedToUnknownCode(x) && canHoldKey && known.unset() {
		return notVisible()
	}
	return known
}

// inResult searches the result of a call whose body is not followed. The result may hold the key of an operand.
func (s keySearch) inResult(call trace.Value) origins {
	switch {
	case generates(call.Ref):
		return absent()
	case runsStep(call.Ref), returnsState(call.Ref), hasEffect(call.Ref, catalog.ReadKey):
		return notVisible()
	}
	inOperands := mixInputs(absent(), s.searches, call)
	// A function of known behaviour is taken to add no key of its own. Any other function may add one.
	if classOf(call.Ref) == lineage.Pure || isCatalogued(call.Ref) {
		return inOperands.unseenAsAbsent()
	}
	return inOperands.mix(notVisible())
}

// Refine corrects the keys of a choice or an element, and adds the key of an option or of the value's type.
func (s keySearch) Refine(v trace.Value, found origins) origins {
	switch n := v.Def(); {
	case isChoice(n):
		found = refineChoice(n, found)
	case n.Op == lineage.Element:
		found = found.orAbsent()
		typeMayHoldKey := n.Holds != "" && n.Holds != lineage.Scalar
		if typeMayHoldKey { // the collection may be filled elsewhere, so the lack of a key proves nothing
			found = found.replace(Absent, notVisible())
		}
	}
	if v.InField() { // an option and the type describe the whole value, and not one of its fields
		return found
	}
	option := s.inOption(v.Ref)
	if optionSetsKey := !option.unset(); optionSetsKey {
		found = option
	}
	return s.addKeyOfType(v.Ref, found)
}

// inOption searches the function value that has been applied to a value, as in option(&request).
func (s keySearch) inOption(r trace.Ref) origins {
	call := r.Maker()
	if !wasOwnArgument(r) || !callsFunctionValue(call.Site()) {
		return nil
	}
	return s.keyIn(receiverOf(call))
}

// addKeyOfType decides by its type about a value whose contents are unseen. A struct with a key field
// gets the origins of that field. A type that can hold any key, such as http.Header, gets the kind hidden.
func (s keySearch) addKeyOfType(r trace.Ref, found origins) origins {
	n := r.Def()
	if n.Op == lineage.Part || !found.has(unseen) {
		return found
	}
	switch n.Holds {
	case "", lineage.Scalar, lineage.Context: // the type has no field or header for a key
		return found
	case lineage.Carrier:
		return found.replace(unseen, only(hidden, "parameters or headers that are built elsewhere"))
	}
	keyField := whole(r).Field(n.Holds) // any other value of Holds names the key field
	return found.replace(unseen, s.values.Of(keyField))
}

// callsFunctionValue reports whether a site, which may be nil, calls a function value and not a named function.
func callsFunctionValue(s *link.Site) bool { return s != nil && s.Called.Kind != "" }
