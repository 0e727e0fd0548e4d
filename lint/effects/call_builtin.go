package effects

import (
	"go/ast"
	"slices"

	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file evaluates the calls that need no call site: builtins, and library
// functions whose result follows from their operands.

// builtin walks the arguments of a built-in function, and returns the result. Only append, new and make(chan
// T) have a known result.
func (w callWalker) builtin(name string, call *ast.CallExpr) Value {
	var args []Value
	for _, arg := range call.Args {
		if !w.isType(arg) {
			args = append(args, w.exprs.walk(arg))
		}
	}
	t := w.typeOf(call)
	switch {
	case name == "append":
		w.recordAppended(call, args)
		return w.appendResult(call, args)
	case name == "make" && isChan(t):
		return Value{Kind: Local, Text: valueflow.Channel + w.globalPlace(call)}
	case name == "new":
		v := Value{Kind: Local, Text: w.place(call), Type: w.ownType(t)}
		w.paved.newValue(call, t, v)
		return v
	}
	return Value{}
}

// recordAppended records the flows into a slice. An appended function literal is assumed to run later.
func (w callWalker) recordAppended(call *ast.CallExpr, args []Value) {
	for i, v := range args {
		arg := call.Args[i]
		if isAppended := i > 0; isAppended {
			slice := call.Args[0]
			w.flows.intoType(elem(w.typeOf(slice)), arg, v)
			w.flows.intoTaskQueue(w.typeOf(arg), v)
		}
		if lit, ok := ast.Unparen(arg).(*ast.FuncLit); ok {
			w.body.addSite(Site{Pos: w.position(lit.Pos()), Func: v.Text, How: Later})
		}
	}
}

// appendResult returns the value of append(args...). A list of functions or channels is kept flat.
// Otherwise each `list = append(list, f)` would nest one level deeper, and maxPartDepth would drop the first elements.
func (w callWalker) appendResult(call *ast.CallExpr, args []Value) Value {
	if !holdsFuncOrChan(w.typeOf(call)) {
		return Value{Kind: Local, Text: w.place(call), Parts: knownParts(args...)}
	}
	list := Value{Kind: Local, Text: w.place(call), List: true}
	for _, element := range appendFlattened(nil, args) {
		list.Parts = append(list.Parts, knownParts(element)...)
	}
	return list.truncated(maxPartDepth + 1) // the list takes one level, so each element keeps the full depth
}

// appendFlattened appends the elements of nested lists to flat, without duplicates.
// Unknown values are all kept, because they have no origin to compare, and their parts may differ.
func appendFlattened(flat, values []Value) []Value {
	for _, v := range values {
		// A Local only groups its parts, except for m[key] and make(chan T), which are elements themselves.
		isElement := v.isMapLookup() || v.isNewChannel()
		isNested := v.Kind == Local && !isElement
		isSame := func(other Value) bool { return sameOrigin(other, v) }
		switch {
		case isNested:
			flat = appendFlattened(flat, v.Parts)
		case v.Kind == Unknown || !slices.ContainsFunc(flat, isSame):
			flat = append(flat, v)
		}
	}
	return flat
}

// evaluatePure returns the result of a library function that only formats, wraps or looks up its operands.
func (w callWalker) evaluatePure(c staticCall) (result Value, ok bool) {
	switch c.callee.FullName() {
	case "fmt.Sprintf":
		return sprintf(c.args), true
	case "(context.Context).Value":
		return contextValue(c.args), true
	case "fmt.Errorf", "errors.New", "errors.Join", "errors.Is", "errors.As": // the errorTracker reads these from the syntax
		return Value{}, true
	case "strings.TrimSpace", "strings.ToUpper", "strings.ToLower":
		return firstArgument(c.args), true
	case "github.com/nats-io/nats.go.NewMsg":
		return withAddress(Value{Parts: knownParts(c.args...)}, natsSubject, firstArgument(c.args)), true
	}
	if w.isOwn(c.callee) { // an own function has a summary, so its name need not be trusted
		return Value{}, false
	}
	name := c.callee.Name()
	formatsReceiver := len(c.args) == 0 && isOneOf(name, "String", "Bytes", "Hex", "Text")
	wrapsArgument := len(c.args) == 1 && isOneOf(name, "String", "Ptr", "ToPtr", "Pointer", "Of", "Some")
	switch {
	case formatsReceiver && c.recv.Kind != Unknown: // id.String()
		return c.recv, true
	case wrapsArgument: // aws.String(s)
		return c.args[0], true
	}
	return Value{}, false
}

// firstArgument returns an unknown value for a call without arguments, which ill-typed code can have.
func firstArgument(args []Value) Value {
	if len(args) == 0 {
		return Value{}
	}
	return args[0]
}

// contextValue returns the value of ctx.Value(key). The text and the type of the key identify it.
func contextValue(args []Value) Value {
	key := firstArgument(args)
	return Value{Kind: Context, Text: key.Text + key.Type}
}
