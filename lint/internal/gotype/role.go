package gotype

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file defines the roles of fields and calls, and their encoding in lineage.Node.Role.
// A role says what a field or a call does with the payload of an event. The letters below have no meaning
// of their own; they only have to be distinct and one byte long.

// Envelope is the key of evctl's envelope.
const Envelope = note.EnvelopePackage + ".Envelope"

const inboxPackage = note.LibraryPackage + "/inbox"

// The roles of fields.
const (
	Body      = "B" // the bytes of any broker's message; also the kind of a method that returns these bytes
	EventType = "T" // Envelope.EventType
	Version   = "V" // Envelope.SchemaVersion
	Payload   = "P" // Envelope.Payload
)

// The kinds of calls. Each comment says what such a call does. Data and Other stand for
// the two operands (the receiver or an argument) whose numbers a [Call] holds.
const (
	Encodes      = "e" // encodes Data as JSON, into its result or its writer
	EncodesOther = "g" // may encode Data in another format, such as Avro
	Decodes      = "d" // decodes the JSON in Data into Other
	DecodesOther = "f" // like Decodes, but not by the rules of encoding/json
	Keeps        = "k" // returns the content of Data in another form, as bytes.NewReader does
	Wraps        = "w" // returns a message with the body Data
	Publishes    = "m" // publishes Data, a struct such as kafka.Message or a list of such structs, to the topic Other
	Sends        = "b" // publishes Data, a bare body without a message struct, to the topic Other
	Offers       = "o" // probably publishes the body Data: the callee is an interface's method that is named like a publisher
	Subscribes   = "u" // subscribes its function arguments to the topic Other
	Inbox        = "i" // calls its function argument for the event types in the options Other
	Answers      = "a" // writes its arguments as an HTTP response
	Spends       = "s" // measures, logs or validates its arguments, and does not decode them
)

// A Call is the role of a call. Data and Other are the numbers of operands: 0 is the receiver,
// and 1 is the first argument. json.Unmarshal(data, &v) is Call{Kind: Decodes, Data: 1, Other: 2}.
type Call struct {
	Kind        string
	Data, Other int
}

// encodedCallLength is the length of an encoded Call: one byte for each field.
const encodedCallLength = 3

func (c Call) encode() string {
	if c.Kind == "" {
		return ""
	}
	return c.Kind + string([]byte{byte(c.Data), byte(c.Other)})
}

// CallOf returns the role of a call's node, or the zero value.
func CallOf(n *lineage.Node) Call {
	if len(n.Role) != encodedCallLength {
		return Call{}
	}
	return Call{Kind: n.Role[:1], Data: int(n.Role[1]), Other: int(n.Role[2])}
}

// FieldRole returns the role of a field, or "".
func (d *Describer) FieldRole(f types.Object) string {
	if d.messages.isBody(f) {
		return Body
	}
	if !isEnvelopeField(f) {
		return ""
	}
	switch f.Name() {
	case "EventType":
		return EventType
	case "SchemaVersion":
		return Version
	case "Payload":
		return Payload
	}
	return ""
}

func isEnvelopeField(f types.Object) bool {
	if f.Pkg() == nil || f.Pkg().Path() != note.EnvelopePackage {
		return false
	}
	envelope := f.Pkg().Scope().Lookup("Envelope")
	if envelope == nil {
		return false
	}
	field, _, _ := types.LookupFieldOrMethod(envelope.Type(), true, f.Pkg(), f.Name())
	return field == f
}

// CallRole returns the encoded role of a call, or "".
func (d *Describer) CallRole(call *ast.CallExpr, callee *types.Func) string {
	if callee.Pkg() == nil {
		return ""
	}
	importPath := callee.Pkg().Path()
	isStandard := d.isStandard(importPath)
	var role Call
	if isStandard {
		role = standardRole(callee)
	} else {
		role = d.moduleRole(call, callee)
	}
	if role.Kind == "" {
		role.Kind = d.readerKind(call, callee)
	}
	isLibrary := !isStandard && !d.Own(importPath)
	if role.Kind == "" && isLibrary {
		role = otherEncoderRole(callee)
	}
	return role.encode()
}

func (d *Describer) isStandard(importPath string) bool {
	return !d.Own(importPath) && !strings.Contains(importPath, ".")
}

// typeOf returns the type of an expression, or the invalid type.
func (d *Describer) typeOf(e ast.Expr) types.Type {
	if t := d.Info.TypeOf(e); t != nil {
		return t
	}
	return types.Typ[types.Invalid]
}
