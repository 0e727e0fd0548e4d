package lineage

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// This file models the functions of libraries, whose bodies are not analysed.

// memoryAddress describes a value that differs between processes.
const memoryAddress = "a memory address"

// intrinsic models a few well-known calls, such as cmp.Or(a, b), directly and without a Call node.
// It returns false for any other call. n is the Call node, which has not been added.
func (b *builder) intrinsic(c *callSite, n *Node) (result int, ok bool) {
	callee := n.Text // for a library, the package and the name, without the receiver's type
	name := LastName(c.fun)
	field, isGetter := strings.CutPrefix(name, "Get")
	returnsAddress := strings.HasSuffix(name, "Pointer") || name == "UnsafeAddr"
	switch {
	case c.library && c.inPackage("reflect") && returnsAddress:
		return b.addUnknown(memoryAddress), true
	case callee == "cmp.Or":
		arguments := n.In[1:] // input 0 is the receiver
		return b.addTyped(c.expr, Node{Op: Default, In: arguments}), true
	case callee == "http.Del" && len(c.expr.Args) == 1: // header.Del(key) is header[key] = ""
		header, key := c.operands[0], c.expr.Args[0]
		b.update(b.referent(header), b.entryPart(key, zero))
		return zero, true
	case isGetter && c.fn != nil && len(c.expr.Args) == 0 && isProtoMethod(c.fn): // m.GetId() is m.Id
		receiver := n.In[:1]
		return b.addTyped(c.expr, Node{Op: Field, Text: field, In: receiver}), true
	}
	return zero, false
}

// markPrintedAddresses replaces each input of a Call for which package fmt prints an address.
func (b *builder) markPrintedAddresses(c *callSite, inputs []int) {
	if !c.library || !c.inPackage("fmt") {
		return
	}
	if strings.Contains(strings.ToLower(c.fn.Name()), "scan") { // fmt.Sscan(text, &n) fills its pointers, and prints nothing
		return
	}
	for i, arg := range c.expr.Args {
		if b.printsAddress(arg) {
			inputs[1+i] = b.addUnknown(memoryAddress) // input 0 is the receiver
		}
	}
}

// printsAddress reports whether an argument makes package fmt print an address: a format with
// the verb %p, a channel, a function, or a pointer to a string or number.
func (s *Source) printsAddress(arg ast.Expr) bool {
	if format, ok := s.constant(arg); ok {
		return hasPointerVerb(format)
	}
	t := s.Info.TypeOf(arg)
	if t == nil {
		return false
	}
	if !isPrintedAsAddress(t) {
		return false
	}
	mayFormatItself := types.NewMethodSet(t).Len() > 0 // any method is taken for one such as String
	return !mayFormatItself
}

// isPrintedAsAddress reports whether package fmt prints an address for a type without methods.
func isPrintedAsAddress(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Chan, *types.Signature, *types.Pointer:
		_, pointsToBasic := underlying(t).(*types.Basic)
		isPointer := Deref(t) != types.Unalias(t)
		printsTarget := isPointer && !pointsToBasic // fmt prints the data behind a pointer to a struct, a slice or a map
		return !printsTarget
	}
	return false
}

// hasPointerVerb reports whether a format contains %p, with any flags.
func hasPointerVerb(format string) bool {
	format = strings.ReplaceAll(format, "%%", "")
	for _, afterPercent := range strings.Split(format, "%")[1:] {
		verb := strings.TrimLeft(afterPercent, "#+-.*[]0123456789")
		if strings.HasPrefix(verb, "p") {
			return true
		}
	}
	return false
}

// classify guesses how the result of a library's function depends on its operands. A Pure result certainly follows
// from the operands, a Computed result probably does, and an Opaque result depends on other state.
// A function that takes a context is assumed to do I/O, so its result is Opaque.
func (b *builder) classify(c *callSite) Class {
	path, pkg, name := c.fn.Pkg().Path(), c.fn.Pkg().Name(), c.fn.Name()
	root, _, _ := strings.Cut(path, "/")
	isStandard := !strings.Contains(root, ".") // any other import path starts with a domain
	isContext := func(e ast.Expr) bool { return b.holdsOf(b.Info.TypeOf(e)) == Context }
	onlyConverts := slices.Contains([]string{"String", "Hex", "Bytes", "Must"}, name) // such as id.String()
	readsClock := path == "time" && slices.Contains([]string{"Now", "Since", "Until"}, name)
	switch { // the first three cases are the exceptions to the rule that the standard library is pure
	case pkg == "rand", path == "os" && name == "Getpid":
		return Random
	case readsClock, pkg == "timestamppb" && name == "Now":
		return Clock
	case slices.ContainsFunc(c.operands, isContext), root == "sync", root == "os":
		return Opaque
	case isStandard, onlyConverts:
		return Pure
	case b.hasLongLivedReceiver(c):
		return Opaque
	}
	return Computed
}

// hasLongLivedReceiver recognises a call such as s.generator.Next(), where s is
// the declaration's receiver or a package variable. Such a receiver may have state.
func (b *builder) hasLongLivedReceiver(c *callSite) bool {
	if c.fn.Signature().Recv() == nil {
		return false
	}
	v := b.object(leftmost(c.operands[0]))
	return v != nil && (v == b.receiver || isGlobal(v))
}

// leftmost returns a of the expression a.b.c.
func leftmost(e ast.Expr) ast.Expr {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		return leftmost(selector.X)
	}
	return e
}
