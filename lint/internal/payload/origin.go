package payload

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file follows a value back to the origins that decide its content.
//
// An origin is a value at which the backward trace ends: a constant, a literal, a call's result or a parameter.
// An origin is open if it is a parameter whose caller is not chosen yet.

// A relevance ranks the origins of one value, from the lowest rank up. Only the origins with the highest rank count:
//
//	var e Event              // zeroValue
//	json.Unmarshal(data, &e) // filledByCall: the origin that counts
//	log.Print(&e)            // unchangedByCall
type relevance int

const (
	unchangedByCall relevance = iota // an operand of a call that is known to leave its operands alone
	zeroValue                        // a declaration without a value, or the nil in `return nil, err`
	passedToCall                     // an operand of an unknown call, which may fill the operand
	assigned                         // any ordinary origin
	filledByCall                     // the target of a decoder, or of a call with a name such as Scan
)

func relevanceOf(origin trace.Value) relevance {
	n, call := origin.Def(), origin.Maker()
	isOperandAfterCall := n.Op == lineage.After // such as e after f(&e)
	// EncodesOther is only guessed from the callee's name, so it proves nothing about the callee.
	isKnownCallee := kindOf(call) != "" && kindOf(call) != gotype.EncodesOther
	switch {
	case n.Op == lineage.Zero:
		return zeroValue
	case !isOperandAfterCall:
		return assigned
	case isDecoder(call) && isTargetOf(call, n):
		return filledByCall
	case isKnownCallee:
		return unchangedByCall
	case call.Def().Fills():
		return filledByCall
	}
	return passedToCall
}

// origins returns the most relevant origins of a value. There is at least one.
func origins(w trace.Walk, v trace.Value) []trace.Value {
	all := w.Origins(v)
	highest := unchangedByCall
	for _, origin := range all {
		highest = max(highest, relevanceOf(origin))
	}
	all = slices.DeleteFunc(all, func(origin trace.Value) bool { return relevanceOf(origin) < highest })
	for i, origin := range all {
		if pending := w.Waits(origin); pending.Open { // a caller decides which function has changed the value
			all[i] = pending
		}
	}
	return all
}

// single returns the one value that all origins agree on, or the zero Value. An open origin takes precedence.
func single(all []trace.Value) trace.Value {
	if pending := firstOpen(all...); pending.Open {
		return pending
	}
	if len(all) == 0 {
		return trace.Value{}
	}
	for _, origin := range all {
		if !isSameConstant(origin, all[0]) && !origin.Same(all[0]) {
			return trace.Value{}
		}
	}
	return all[0]
}

func isSameConstant(a, b trace.Value) bool {
	return isConstant(a) && isConstant(b) && a.Def().Text == b.Def().Text
}

func isConstant(v trace.Value) bool { return v.Is(lineage.Const) }

// firstOpen returns the first value that is an open parameter, or the zero Value.
func firstOpen(values ...trace.Value) trace.Value {
	for _, v := range values {
		if v.Open {
			return v
		}
	}
	return trace.Value{}
}

// maxSteps bounds a chain of calls that is followed back, such as calls that copy or wrap bytes.
const maxSteps = 12

// maxContentOrigins is the number of found origins from which contentOrigins follows no further copies.
const maxContentOrigins = 12

// contentOrigins returns the origins of bytes or of a string. The search passes through interfaces,
// and through calls that preserve the content, such as bytes.NewReader(body).
func contentOrigins(w trace.Walk, v trace.Value) (found []trace.Value) {
	w.Unbox = true
	var visit func(v trace.Value, depth int)
	visit = func(v trace.Value, depth int) {
		for _, origin := range origins(w, v) {
			isWithinLimits := depth < maxSteps && len(found) < maxContentOrigins
			if isWithinLimits && isCopyOfOperand(origin) {
				visit(dataOperand(origin.Maker()), depth+1)
			} else {
				found = append(found, origin)
			}
		}
	}
	visit(v, 0)
	return found
}

// isCopyOfOperand reports whether an origin has the content of the data operand of the call that returns it.
func isCopyOfOperand(origin trace.Value) bool {
	switch kindOf(origin.Maker()) {
	case gotype.Keeps: // bytes.Clone(data)
		return isWhole(origin)
	case gotype.Wraps: // message.NewMessage(id, data).Payload
		isDirectField := len(origin.Path) == 1
		return isDirectField && origin.Last().Role == gotype.Body
	}
	return false
}

// content returns the single origin of bytes or of a string, or the zero Value.
func (q query) content(v trace.Value) trace.Value { return single(contentOrigins(q.walk, v)) }
