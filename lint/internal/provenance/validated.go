package provenance

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file recognises the calls that validate an event.

// Validated reports whether any argument of a site has passed a validator.
func (x *Index) Validated(s *link.Site) bool {
	c := check{
		subjects: func(node trace.Ref) []int { return x.validates(node, 0) },
		covers:   selectsPayload,
	}
	for i := range s.Args {
		if x.checked(c, s, i) {
			return true
		}
	}
	return false
}

// selectsPayload reports whether a step selects the payload of an event, or an element.
func selectsPayload(s trace.Step) bool {
	return s.At.Def().Op == lineage.Element || slices.Contains([]string{"payload", "data", "body"}, strings.ToLower(s.Name))
}

// isValidator reports whether a called function or its receiver is named like a validator.
func isValidator(call *lineage.Node) bool {
	if call.Op != lineage.Call || !strings.Contains(strings.ToLower(call.Key+call.Text), "validat") {
		return false
	}
	// The test above also accepts the word in an import path. Only the receiver and the function count below.
	_, name, _ := strings.Cut(path.Base(call.Key), ".")
	name = strings.ToLower(cmp.Or(name, call.Text))
	name = strings.NewReplacer("invalidat", "", "validated", "").Replace(name) // a ValidatedOrder is a value
	isConstructor := strings.HasPrefix(strings.ToLower(call.Name()), "new")
	return strings.Contains(name, "validat") && !isConstructor
}

// maxHelpers bounds the calls that lead to a validator.
const maxHelpers = 2

// validates returns the operands that a call passes to a validator and that can be an event.
// The validation of event.Payload counts for the event too. The argument depth counts the helpers entered so far.
func (x *Index) validates(call trace.Ref, depth int) (subjects []int) {
	n := call.Def()
	g := call.Frame.Graph
	if site := call.Site(); n.Op != lineage.Call || site != nil && site.Dropped { // a discarded error refuses no event
		return nil
	}
	direct := isValidator(n)
	for i, in := range slices.Backward(n.In) { // the receiver comes last, because it counts only if no argument does
		receiverIsValidator := i == receiverOperand && subjects != nil // as in v.Validate(event)
		if receiverIsValidator || !mayBeEvent(call, i) {
			continue
		}
		reachesValidator := direct || x.passesOn(call, i, depth)
		if !reachesValidator {
			continue
		}
		subjects = append(subjects, in)
		if operand := &g[g.Plain(in)]; operand.Op == lineage.Field && strings.EqualFold(operand.Text, "payload") {
			event := operand.In[0] // the struct that the field is selected from
			subjects = append(subjects, event)
		}
	}
	return subjects
}

// mayBeEvent reports whether an operand of a call is no constant, scalar, context or transaction.
func mayBeEvent(call trace.Ref, operand int) bool {
	g := call.Frame.Graph
	n := &g[g.Plain(call.In(operand).Node)]
	if n.Op == lineage.Zero || n.Op == lineage.Const || n.Holds == lineage.Scalar || n.Holds == lineage.Context {
		return false
	}
	s := call.Site()
	arg := operand - firstArgument // negative for the receiver
	isTx := s != nil && 0 <= arg && arg < len(s.Args) && s.Args[arg].Tx
	return !isTx
}

// passesOn reports whether a call passes an operand to a helper that validates it. The helper must have
// one result, which is taken for an error:
//
//	func check(e Event) error { return schema.Validate(e) }
func (x *Index) passesOn(call trace.Ref, operand, depth int) bool {
	if depth == maxHelpers || !callsNamedFunction(call) {
		return false
	}
	return slices.ContainsFunc(x.walk(trace.AllCallers).Callees(call), func(f *trace.Frame) bool {
		hasResult := func(index int) bool { return f.Find(lineage.Return, f.Key, index) != 0 }
		hasOneResult := hasResult(0) && !hasResult(1)
		return hasOneResult && x.validatesParam(f, operand, depth+1)
	})
}

// validatesParam reports whether a frame validates a value that is made of one of its parameters.
func (x *Index) validatesParam(f *trace.Frame, operand, depth int) bool {
	param := &f.Graph[f.Find(lineage.Param, f.Key, operand)]
	isParam := func(n *lineage.Node) bool { return n == param }
	for node := range f.Graph {
		for _, subject := range x.validates(trace.Ref{Frame: f, Node: node}, depth) {
			if f.MadeOf(subject, isParam) {
				return true
			}
		}
	}
	return false
}
