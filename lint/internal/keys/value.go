package keys

import (
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// A valueAnalysis finds the kinds of key that a value may be. It is a [trace.Analysis].
type valueAnalysis struct{ *query }

// Direct classifies a value without its sources: a value that is not followed, or a field such as RemoteAddr.
func (a valueAnalysis) Direct(v trace.Value) (origins, bool) {
	switch n := v.Def(); {
	case v.Frame == nil:
		return only(Unknown, "a value that is not followed"), true
	case a.beyondLimit(v):
		return tooManySources(), true
	case n.Op == lineage.Field && namesAttempt(n.Text):
		return ofAttempt(n.Text), true
	}
	return nil, false
}

// Transfer returns the origins that one source gives a value. It also records each call that passes
// the value as an argument, so that sharedInLoop can examine the loops around that call.
func (a valueAnalysis) Transfer(v trace.Value, from trace.Source) origins {
	if isArgument(from) {
		a.callsToRequest = append(a.callsToRequest, from.PassedBy)
	}
	return a.crossCall(v, from, a.values.Of(from.Value))
}

// AtOrigin classifies a value at which the trace ends, given the origins of its known sources.
func (a valueAnalysis) AtOrigin(v trace.Value, known origins) origins {
	switch n := v.Def(); n.Op {
	case lineage.Unknown:
		return only(Unknown, n.Text)
	case lineage.Global:
		return only(setting, n.Text)
	case lineage.Param:
		return a.param(v, known)
	case lineage.Result:
		return known.union(a.result(samePartOf(v, v.Maker())))
	case lineage.After: // x after f(&x)
		return a.after(v, known)
	case lineage.Const:
		if v.InField() { // a constant has no fields
			return absent()
		}
		return only(Constant, n.Text)
	case lineage.Part:
		return a.part(v).orAbsent()
	case lineage.Update: // x after x.f = y
		before, part := updateOperands(v.Ref)
		assigned := a.part(samePartOf(v, part))
		earlier := a.values.Of(samePartOf(v, before))
		return assigned.mix(earlier).orAbsent()
	}
	return mixInputs(nil, a.values, v).orAbsent()
}

// part returns the origins that a field, entry or header adds to the value that holds it.
func (a valueAnalysis) part(v trace.Value) origins {
	switch {
	case v.Def().Op != lineage.Part: // an embedded struct, or a map of headers
		return a.values.Of(v)
	case v.InField(): // a Part only pairs a name with a value, and has no fields to select
		return nil
	}
	return a.value(valueOfPart(v.Ref))
}

// Refine adjusts the origins that the sources have given a value. A field such as Attempts is doubtful although its
// struct is stable, and an element without a known source is Unknown. For a choice, see refineChoice.
func (a valueAnalysis) Refine(v trace.Value, found origins) origins {
	switch n := v.Def(); {
	case isChoice(n):
		return refineChoice(n, found)
	case n.Op == lineage.Field && !v.InField() && namesChangingValue(n.Text):
		return found.replace(Stable, ofChangingValue(n.Text))
	case n.Op == lineage.Element:
		return found.orAbsent().replace(Absent, only(Unknown, "a collection that is filled elsewhere"))
	}
	return found
}
