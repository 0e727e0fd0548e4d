package lineage

import (
	"cmp"
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file models a setter: a library's function that puts an idempotency key or a header into a request.
//
//	params.SetIdempotencyKey(key)
//	req.Header.Set("Idempotency-Key", key)
//
// Each setter is treated like the assignment params.IdempotencyKey = key. A Part node stands for such
// a pair of a name and a value. The inputs of a Call node are the receiver and then the arguments.

// keyField is the name of the Part for a key that a setter assigns.
const keyField = "IdempotencyKey"

// mayBeSetter reports whether the callee's body is unavailable, so that only the catalogue or the name can tell
// what the callee sets. That holds for a library, an unresolved name, and an interface's method without results.
func (c *callSite) mayBeSetter() bool {
	isAbstractProcedure := isAbstract(c.fn) && c.fn.Signature().Results().Len() == 0
	return c.library || !c.resolved || isAbstractProcedure
}

// applySetter replaces the inputs of a setter's Call by Part nodes, and assigns those parts to the receiver.
// A callee that also sends the request gets the parts as inputs, but is otherwise an ordinary call.
func (b *builder) applySetter(c *callSite, inputs []int) (onlySets bool) {
	entry := b.Lookup(c.expr)
	parts, setsParts := b.replaceByParts(c, entry, inputs)
	if !setsParts {
		return false
	}
	if sendsRequest := entry.Has(catalog.Mutate); sendsRequest {
		return false
	}
	if receiver := b.changedReceiver(c); receiver != nil {
		b.assignParts(c, receiver, parts)
	}
	return true
}

// replaceByParts replaces the inputs that hold a key or a header by Part nodes, and returns those nodes.
// ok is false if neither the catalogue nor the name says that the callee sets a key or a header.
func (b *builder) replaceByParts(c *callSite, entry catalog.Entry, inputs []int) (parts []int, ok bool) {
	switch {
	case entry.Has(catalog.SetKey), entry.Notes[note.Sets] != "":
		return b.cataloguedParts(c, entry, inputs), true
	case isNamedLikeKeySetter(c.expr): // the key is the last argument
		last := len(inputs) - 1
		inputs[last] = b.namedPart(keyField, inputs[last])
		return inputs[last:], true
	}
	return nil, false
}

// assignParts assigns the parts of a setter to its receiver.
func (b *builder) assignParts(c *callSite, receiver ast.Expr, parts []int) {
	returnsNothing := b.Info.Types[c.expr].IsVoid()
	for _, part := range parts {
		if returnsNothing { // such a setter can only work through its receiver, so every alias of the receiver may change
			b.updateWithAliases(receiver, part)
		} else {
			b.update(b.referent(receiver), part)
		}
	}
}

// isNamedLikeKeySetter recognises a call such as SetIdempotencyKey(key) or WithIdempotencyKey(key).
func isNamedLikeKeySetter(e *ast.CallExpr) bool {
	name := strings.TrimPrefix(LastName(e.Fun), "With")
	name = strings.TrimPrefix(name, "Set")
	return len(e.Args) > 0 && catalog.IsKeyField(name)
}

// cataloguedParts replaces the inputs that the catalogue describes by Part nodes, and returns those nodes.
// Argument i of the catalogue is input i+1, because input 0 is the receiver.
func (b *builder) cataloguedParts(c *callSite, entry catalog.Entry, inputs []int) (parts []int) {
	nameArg, hasName := entry.Args[catalog.Key]
	valueArg, hasValue := entry.Args[catalog.Value]
	takesPairs := entry.Notes[note.Pairs] != ""
	valueInput := valueArg + 1
	passesValue := hasValue && 0 < valueInput && valueInput < len(inputs) // the value is an argument, and the call has it
	switch {
	case hasName && (hasValue || takesPairs): // Set(name, value), or Pairs(name, value, name, value)
		return b.pairParts(c, inputs, nameArg+1)
	case passesValue: // SetKey(value)
		part := b.namedPart(cmp.Or(entry.Notes[note.KeyName], entry.Notes[note.Sets]), inputs[valueInput])
		inputs[valueInput] = part
		return []int{part}
	}
	arguments := inputs[1:] // SetHeaders(headers): each argument stands for its parts, and is not replaced
	return arguments
}

// pairParts replaces each pair of a name and a value, from the input firstName on, by one Part node.
func (b *builder) pairParts(c *callSite, inputs []int, firstName int) (parts []int) {
	for name := firstName; name+1 < len(inputs); name += 2 {
		value := name + 1
		part := b.entryPart(c.operands[name], inputs[value])
		inputs[name] = zero // the Part holds both the name and the value
		inputs[value] = part
		parts = append(parts, part)
	}
	return parts
}

// changedReceiver returns the expression that a setter changes, or nil if the setter only returns a new value.
// In a chain such as r.SetHeader(…).SetHeader(…), each setter changes r.
func (b *builder) changedReceiver(c *callSite) ast.Expr {
	receiver := c.operands[0]
	if returnsValue := b.Info.Types[c.expr].IsValue(); !returnsValue {
		return receiver
	}
	for b.referent(receiver) == nil { // goes back along the chain, until the receiver is a variable or a field
		previous, ok := ast.Unparen(receiver).(*ast.CallExpr)
		if !ok {
			break
		}
		receiver = b.chainedReceiver(previous)
		if receiver == nil {
			return nil
		}
	}
	_, isDeclared := b.object(c.expr.Fun).(*types.Func)
	if isDeclared && !isReference(b.Info.TypeOf(receiver)) { // the setter works on a copy
		return nil
	}
	return receiver
}

// chainedReceiver returns x of a call x.M(…) whose result has the type of x, or nil.
func (s *Source) chainedReceiver(call *ast.CallExpr) ast.Expr {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	result := s.Info.TypeOf(call)
	if ok && result != nil && types.Identical(s.Info.TypeOf(selector.X), result) {
		return selector.X
	}
	return nil
}

// updateWithAliases assigns a setter's part to the receiver. A receiver that comes from a call or a literal may
// be an alias of any variable in that expression that can hold a key. Each such variable gets an unknown part:
//
//	p := pick(first, second)
//	p.SetIdempotencyKey(key) // may change first or second
func (b *builder) updateWithAliases(receiver ast.Expr, part int) {
	origin := receiver
	if target := b.referent(receiver); target != nil {
		b.update(target, part)
		origin = b.initializers[b.object(target)]
		mayHaveUnknownAlias := origin != nil && b.referent(origin) == nil // update has handled p := &params
		if !mayHaveUnknownAlias {
			return
		}
	}
	partName := b.graph[part].Text
	for n := range ast.Preorder(origin) {
		id, ok := n.(*ast.Ident)
		if ok && b.referent(id) != nil && b.isKeyCarrier(b.Info.TypeOf(id)) {
			unknown := b.addUnknown("a change of " + types.ExprString(origin))
			b.update(id, b.namedPart(partName, unknown))
		}
	}
}

// isKeyCarrier reports whether a type, or the element of a slice type, can bring an idempotency key
// to a library, as http.Header does.
func (s *Source) isKeyCarrier(t types.Type) bool {
	if slice, ok := underlying(t).(*types.Slice); ok {
		t = slice.Elem()
	}
	return s.holdsOf(t) == Carrier
}
