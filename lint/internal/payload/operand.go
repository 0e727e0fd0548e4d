package payload

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file holds small tests on traced values, and reads the roles of calls and fields. A role is a label
// from package gotype: json.Unmarshal has the role "decodes", and kafka.Message.Value has the role "body".

// isNode reports whether a reference names a node. The zero Ref stands for an absent or ambiguous node.
func isNode(r trace.Ref) bool { return r.Frame != nil }

// isWhole reports whether a value is a whole node, such as x, and not a field or an element, such as x.f.
func isWhole(v trace.Value) bool { return len(v.Path) == 0 }

// valueOf returns the whole value of a node.
func valueOf(node trace.Ref) trace.Value { return trace.Value{Ref: node} }

// fieldWithRole selects the field of a value that has a role, such as the body of a message.
func fieldWithRole(v trace.Value, role string) trace.Value { return v.Select(trace.Step{Role: role}) }

// beforeAssignment returns the old value of x for the Update node of an assignment x.f = v.
func beforeAssignment(update trace.Ref) trace.Ref { return update.In(0) }

// assignedPart returns the Part node "f is v" for the Update node of an assignment x.f = v.
func assignedPart(update trace.Ref) trace.Ref { return update.In(1) }

// kindOf returns the kind of a call's role, such as gotype.Decodes, or "" for a node without a role.
func kindOf(call trace.Ref) string { return gotype.CallOf(call.Def()).Kind }

func hasKind(call trace.Ref, kinds ...string) bool { return slices.Contains(kinds, kindOf(call)) }

func isDecoder(call trace.Ref) bool { return hasKind(call, gotype.Decodes, gotype.DecodesOther) }

// dataOperand returns the main operand of a call: the encoded value, the decoded bytes or the message.
func dataOperand(call trace.Ref) trace.Value {
	return valueOf(call.In(gotype.CallOf(call.Def()).Data))
}

// otherOperand returns the second operand of a call: the target of a decoder, a topic or options.
func otherOperand(call trace.Ref) trace.Value {
	return valueOf(call.In(gotype.CallOf(call.Def()).Other))
}

// decoderTarget returns the operand that a decoder fills, such as &v in json.Unmarshal(data, &v).
func decoderTarget(call trace.Ref) trace.Value { return otherOperand(call) }

// isTargetOf reports whether a node is the target of a decoder after the call, as v after json.Unmarshal(data, &v).
func isTargetOf(decoder trace.Ref, n *lineage.Node) bool {
	targetOperand := gotype.CallOf(decoder.Def()).Other
	return n.Op == lineage.After && n.Index == targetOperand
}

func isFirstResult(n *lineage.Node) bool { return n.Op == lineage.Result && n.Index == 0 }

// marshalledValue returns the value v of bytes that come from json.Marshal(v).
func marshalledValue(bytes trace.Value) (value trace.Value, isJSON bool) {
	call := bytes.Maker()
	isJSON = kindOf(call) == gotype.Encodes && isWhole(bytes)
	return dataOperand(call), isJSON
}

// isBodyRole reports whether a role is that of a message's body or of the payload in evctl's envelope.
func isBodyRole(role string) bool { return role == gotype.Body || role == gotype.Payload }

// isExistingBody reports whether bytes are read from a message or an envelope, as in msg.Value or msg.Data().
func isExistingBody(bytes trace.Value) bool {
	return isBodyRole(bytes.Last().Role) || kindOf(bytes.Maker()) == gotype.Body
}
