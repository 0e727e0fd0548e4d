package lineage

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// call adds a call and what it may do to its operands. It returns the first result.
func (b *builder) call(e *ast.CallExpr) int {
	fun := b.uninstantiated(e.Fun)
	callee := b.object(fun)
	if _, builtin := callee.(*types.Builtin); builtin || b.Info.Types[e.Fun].IsType() {
		return b.builtin(lastName(fun), e)
	}
	f, _ := callee.(*types.Func)
	operands, pos := append([]ast.Expr{fun}, e.Args...), e.Pos()
	if selector, ok := fun.(*ast.SelectorExpr); ok && (f != nil || callee == nil) {
		if len(e.Args) == 0 && b.isRoute(selector) {
			return b.route()
		}
		operands[0], pos = selector.X, selector.Sel.Pos()
	}
	n := Node{Op: Call, Text: lastName(fun), At: b.place(pos), Start: b.place(e.Pos()), Depth: b.depth, Guard: b.guard}
	receiver := 0
	if f == nil || operands[0] != fun {
		receiver = b.value(operands[0])
	}
	if f != nil {
		n.Key, n.With = FuncKey(f), b.typeArguments(fun, f)
	} else if operands[0] != fun { // of a package that is missing
		n.Key = n.Text
	}
	if f != nil && b.Types != nil {
		n.Role = b.Types.CallRole(e, f)
	}
	n.In = append([]int{receiver}, b.arguments(e, f)...)
	library := f != nil && f.Pkg() != nil && !b.Own(f.Pkg().Path())
	if library {
		n.Text, n.Index = f.Pkg().Name()+"."+f.Name(), int(b.class(f, operands))
	}
	switch {
	case library && f.Pkg().Path() == "fmt" && !strings.Contains(strings.ToLower(f.Name()), "scan"):
		for i, operand := range operands {
			if i > 0 && b.printsAddress(operand) {
				n.In[i] = b.add(Node{Op: Unknown, Text: address})
			}
		}
	case library && f.Pkg().Path() == "reflect" && (strings.HasSuffix(f.Name(), "Pointer") || f.Name() == "UnsafeAddr"):
		return b.add(Node{Op: Unknown, Text: address})
	case n.Text == "cmp.Or":
		return b.typed(e, Node{Op: Default, In: n.In[1:]})
	case n.Text == "http.Del" && len(e.Args) == 1:
		b.update(b.referent(operands[0]), b.part(e.Args[0], 0))
		return 0
	}
	if name, ok := strings.CutPrefix(lastName(fun), "Get"); ok && f != nil && len(e.Args) == 0 && isMessage(f) {
		return b.typed(e, Node{Op: Field, Text: name, In: n.In[:1]})
	}
	sets := (library || callee == nil || isAbstract(f) && f.Signature().Results().Len() == 0) && b.setKey(e, operands, n.In)
	if sig, ok := underlying(b.Info.TypeOf(e.Fun)).(*types.Signature); ok && sig.Variadic() && len(n.In) >= sig.Params().Len() {
		last := sig.Params().Len()
		n.In = append(n.In[:last:last], b.add(Node{Op: Mix, Index: int(listForm(e, List)), In: n.In[last:]}))
	}
	if sets {
		n.Index = int(Pure)
	}
	call := b.add(n)
	for i, operand := range operands {
		target := b.referent(operand)
		if target == nil || sets || library && i == 0 && !isWriter(b.Info.TypeOf(operand)) {
			continue
		}
		t := b.Info.TypeOf(operand)
		if _, isAddress := operand.(*ast.UnaryExpr); !isAddress && b.hasRole(target) { // the bytes of a message are only read
			continue
		}
		if i == 0 && f != nil && f.Signature().Recv() != nil {
			t = f.Signature().Recv().Type()
		}
		switch {
		case library && (i == 0 || isWriter(paramType(f.Type(), i-1))):
			b.assign(target, b.add(Node{Op: Mix, Index: int(Written), In: n.In, With: []int{call}}))
		case isReference(t):
			b.assign(target, b.typed(operand, Node{Op: After, Index: i, In: []int{b.value(target), call}}))
		}
	}
	t := b.Info.TypeOf(e)
	if tuple, ok := t.(*types.Tuple); ok && tuple.Len() > 0 {
		t = tuple.At(0).Type()
	}
	return b.add(Node{Op: Result, In: []int{call}, Holds: b.holdsOf(t)})
}

// arguments adds the arguments of a call. Their types are kept unless they are only printed.
func (b *builder) arguments(e *ast.CallExpr, f *types.Func) []int {
	nodes := b.values(e.Args, 0)
	sig, _ := underlying(b.Info.TypeOf(e.Fun)).(*types.Signature)
	if f != nil {
		sig = f.Origin().Signature()
	}
	if sig == nil || f != nil && f.Pkg() != nil && slices.Contains([]string{"fmt", "log", "log/slog"}, f.Pkg().Path()) {
		return nodes
	}
	for i := range nodes {
		to := paramType(sig, i)
		if last := sig.Params().Len() - 1; sig.Variadic() && i >= last && !e.Ellipsis.IsValid() {
			to = elementType(paramType(sig, last))
		}
		from := b.typeOf(e.Args, i)
		if _, isStruct := underlying(from).(*types.Struct); isStruct && isAbstract(f) { // its implementation may be missing
			to = types.Universe.Lookup("any").Type()
		}
		nodes[i] = b.convert(nodes[i], from, to)
	}
	return nodes
}

func (b *builder) hasRole(field ast.Expr) bool {
	v := b.object(field)
	return b.Types != nil && v != nil && b.Types.FieldRole(v) != ""
}

// listForm returns the form of the variadic arguments of a call.
func listForm(e *ast.CallExpr, single Form) Form {
	if e.Ellipsis.IsValid() {
		return Joined
	}
	return single
}

// address describes a value that another process does not get again.
const address = "a memory address"

// printsAddress reports whether an argument makes package fmt print an address: a format with
// the verb %p, a channel, a function, or a pointer to a string or number.
func (b *builder) printsAddress(e ast.Expr) bool {
	if format, ok := b.constant(e); ok {
		return slices.ContainsFunc(strings.Split(strings.ReplaceAll(format, "%%", ""), "%")[1:], func(verb string) bool {
			return strings.HasPrefix(strings.TrimLeft(verb, "#+-.*[]0123456789"), "p")
		})
	}
	t := b.Info.TypeOf(e)
	if t == nil {
		return false
	}
	switch t.Underlying().(type) {
	case *types.Chan, *types.Signature, *types.Pointer:
		_, isBasic := underlying(t).(*types.Basic)
		return (isBasic || Deref(t) == types.Unalias(t)) && types.NewMethodSet(t).Len() == 0
	}
	return false
}

// builtin returns the result of a conversion or a built-in function.
func (b *builder) builtin(name string, e *ast.CallExpr) int {
	if name == "make" || name == "new" && len(e.Args) == 1 && b.Info.Types[e.Args[0]].IsType() {
		return 0
	}
	in, form := b.values(e.Args, 0), Blend
	converts := b.Info.Types[e.Fun].IsType()
	switch {
	case len(in) == 0:
	case converts, name == "new", name == "copy":
		form = Copy
		in[0] = b.convert(in[0], b.typeOf(e.Args, 0), b.Info.TypeOf(e))
	case name == "append":
		if form = listForm(e, Appended); form == Joined && b.graph.Plain(in[0]) == 0 {
			form = Copy
		}
		for i := 1; i < len(in) && form == Appended; i++ {
			in[i] = b.convert(in[i], b.typeOf(e.Args, i), elementType(b.Info.TypeOf(e)))
		}
	case name == "min", name == "max":
		form = Ordered
	}
	mixed := b.add(Node{Op: Mix, Index: int(form), In: in})
	if name == "uintptr" && len(e.Args) == 1 && b.Info.TypeOf(e.Args[0]) == types.Typ[types.UnsafePointer] {
		return b.add(Node{Op: Unknown, Text: address})
	}
	if name == "copy" && len(e.Args) > 0 {
		b.assign(b.referent(e.Args[0]), mixed)
	}
	return mixed
}

// isMessage reports whether a method belongs to a Protocol Buffers message, whose getters have no summary.
func isMessage(f *types.Func) bool {
	recv := f.Signature().Recv()
	if recv == nil {
		return false
	}
	method, _, _ := types.LookupFieldOrMethod(recv.Type(), true, nil, "ProtoMessage")
	return method != nil
}

// setKey turns the arguments of a library's setter into parts, and adds them to its receiver.
func (b *builder) setKey(e *ast.CallExpr, operands []ast.Expr, in []int) bool {
	entry, name := b.Lookup(e), lastName(e.Fun)
	key, hasKey := entry.Args[catalog.Key]
	value, hasValue := entry.Args[catalog.Value]
	var parts []int
	switch {
	case !entry.Has(catalog.SetKey):
		if len(e.Args) == 0 || !catalog.IsKeyField(strings.TrimPrefix(strings.TrimPrefix(name, "With"), "Set")) {
			return false
		}
		in[len(in)-1] = b.add(Node{Op: Part, Text: keyField, In: []int{in[len(in)-1]}})
		parts = in[len(in)-1:]
	case hasKey && (hasValue || entry.Notes[note.Pairs] != ""):
		for i := key + 1; i+1 < len(in); i += 2 {
			in[i], in[i+1] = 0, b.part(operands[i], in[i+1])
			parts = append(parts, in[i+1])
		}
	case hasValue && value >= 0 && value+1 < len(in):
		in[value+1] = b.add(Node{Op: Part, Text: entry.Notes[note.KeyName], In: []int{in[value+1]}})
		parts = in[value+1 : value+2]
	default: // a map of headers
		parts = in[1:]
	}
	if entry.Has(catalog.Mutate) {
		return false
	}
	holder := operands[0]
	for b.referent(holder) == nil && b.Info.Types[e].IsValue() { // r.SetHeader(…).SetHeader(…) changes r
		call, ok := ast.Unparen(holder).(*ast.CallExpr)
		if !ok {
			break
		}
		selector, ok := call.Fun.(*ast.SelectorExpr)
		if !ok || b.Info.TypeOf(call) == nil || !types.Identical(b.Info.TypeOf(selector.X), b.Info.TypeOf(call)) {
			return true
		}
		holder = selector.X
	}
	if _, isFunc := b.object(e.Fun).(*types.Func); isFunc && !isReference(b.Info.TypeOf(holder)) && b.Info.Types[e].IsValue() {
		return true // the setter returns a copy
	}
	for _, part := range parts {
		if b.Info.Types[e].IsVoid() {
			b.set(holder, part)
		} else {
			b.update(b.referent(holder), part)
		}
	}
	return true
}

// class says what a library's function returns.
func (b *builder) class(f *types.Func, operands []ast.Expr) Class {
	pkg, name := f.Pkg().Path(), f.Name()
	first, _, _ := strings.Cut(pkg, "/")
	switch {
	case f.Pkg().Name() == "rand", pkg == "os" && name == "Getpid":
		return Random
	case pkg == "time" && (name == "Now" || name == "Since" || name == "Until"), f.Pkg().Name() == "timestamppb" && name == "Now":
		return Clock
	case slices.ContainsFunc(operands, func(e ast.Expr) bool { return b.holdsOf(b.Info.TypeOf(e)) == Context }), first == "sync", first == "os":
		return Opaque
	case !strings.Contains(first, "."), name == "String", name == "Hex", name == "Bytes", name == "Must":
		return Pure
	}
	root := operands[0]
	for selector, ok := root.(*ast.SelectorExpr); ok; selector, ok = root.(*ast.SelectorExpr) {
		root = selector.X
	}
	if v := b.object(root); f.Signature().Recv() != nil && v != nil && (v == b.receiver || isGlobal(v)) {
		return Opaque // a method of a dependency, such as a generator
	}
	return Computed
}
