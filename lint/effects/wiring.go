package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A wirer translates one declaration into its wiring: a simplified syntax tree (package wiring) that later
// analyses execute to find the middleware of a route or the transaction of a write. The wirer handles
// functions and statements, and leaves expressions to its exprWirer.
type wirer struct {
	exprWirer
	results     *types.Tuple // the results of the innermost function
	onErrorPath bool         // the innermost if arm runs only after an error, so a return in it may count as failed
}

// A wiringInput holds the results of the walk of a declaration that a wirer needs.
type wiringInput struct {
	*source
	libs     *libraries
	shapes   *shapeCache
	errors   *errorTracker           // the tracker, as the walk left it at the end of the declaration
	literals map[*ast.FuncLit]string // the keys of function literals
	fn       *Func
	sig      *types.Signature
}

func newWirer(input wiringInput) *wirer {
	w := &wirer{} // w must exist first, because its exprWirer calls back into w for function literals
	w.exprWirer = exprWirer{wiringInput: input, elements: map[string]string{}, funcLiteral: w.function}
	return w
}

// wire stores the wiring of a function in its summary, and sets [Func.Routes] if the function may
// matter to HTTP routing. A function with a goto gets no wiring, because the tree cannot express goto.
func (w *wirer) wire(decl *ast.FuncDecl) {
	isGoto := func(s *ast.BranchStmt) bool { return s.Tok == token.GOTO }
	if containsNode(decl, isGoto) {
		return
	}
	concernsRouting := func(id *ast.Ident) bool { return w.shapes.concernsRouting(w.typeOf(id)) }
	w.fn.Routes = isStringPredicate(w.sig) || containsNode(decl, concernsRouting)
	w.fn.Wiring = w.function(w.fn.Key, w.sig, decl.Body).Encode()
}

// isStringPredicate recognises a signature such as func(method string) bool.
// Such a function may test the HTTP method or the idempotency key of a request.
func isStringPredicate(sig *types.Signature) bool {
	if sig.Results().Len() != 1 || typeText(sig.Results().At(0).Type()) != "bool" {
		return false
	}
	for param := range sig.Params().Variables() {
		if typeText(param.Type()) != "string" {
			return false
		}
	}
	return sig.Params().Len() > 0
}

// wireInitial returns the encoded initializer of a package variable that holds handlers or
// middleware, and nil for any other variable. The initializer is a function without parameters.
func (w *wirer) wireInitial(spec *ast.ValueSpec) []byte {
	t := w.typeOf(spec.Values[0])
	declaresSeveral := len(spec.Names) > 1 // the initializer has the name of one variable, and one result
	if declaresSeveral || !holdsFuncOrChan(t) {
		return nil
	}
	holdsHandlers := w.shapes.concernsRouting(t) || w.shapes.concernsRouting(elem(t))
	if !holdsHandlers {
		return nil
	}
	body := node(wiring.Return, "", w.value(spec.Values[0]))
	return node(wiring.Literal, w.fn.Key, body).Encode()
}

// function translates a declared function or a function literal. The receiver is the first parameter.
func (w *wirer) function(key string, sig *types.Signature, body *ast.BlockStmt) wiring.Node {
	fn := node(wiring.Literal, key)
	params := slices.Collect(sig.Params().Variables())
	if sig.Recv() != nil {
		params = slices.Insert(params, 0, sig.Recv())
	}
	for _, param := range params {
		name := w.variable(param.Pos())
		fn.Names = append(fn.Names, name)
		if isStruct(param.Type()) { // a struct is passed by value
			copied := node(wiring.Copy, "", node(wiring.Var, name))
			fn.Kids = append(fn.Kids, node(wiring.Define, name, copied))
		}
	}
	if sig.Variadic() {
		fn.Names[len(fn.Names)-1] += wiring.Variadic
	}
	for result := range sig.Results().Variables() {
		if result.Name() != "" {
			fn.Kids = append(fn.Kids, node(wiring.Define, w.variable(result.Pos()), w.zero(result.Type())))
		}
	}

	// The return statements of a literal belong to the literal, and not to the code around it.
	outerResults, outerOnErrorPath := w.results, w.onErrorPath
	w.results, w.onErrorPath = sig.Results(), false
	fn.Kids = append(fn.Kids, w.statement(body))
	w.results, w.onErrorPath = outerResults, outerOnErrorPath
	return fn
}

// variable names a local variable by the offset of its declaration in the file.
func (w *wiringInput) variable(declared token.Pos) string {
	return strconv.Itoa(w.pkg.Fset.PositionFor(declared, false).Offset)
}

// zero returns the zero value of a type.
func (w *wiringInput) zero(t types.Type) wiring.Node {
	if isStruct(t) {
		return node(wiring.Struct, w.ownType(t))
	}
	return node(wiring.Nil, "")
}

func isStruct(t types.Type) bool {
	_, ok := underlying(t).(*types.Struct)
	return ok
}

func node(op wiring.Op, name string, kids ...wiring.Node) wiring.Node {
	return wiring.Node{Op: op, Name: name, Kids: kids}
}

func blockNode(statements ...wiring.Node) wiring.Node { return node(wiring.Block, "", statements...) }

// opaqueNode returns a node for an unknown value. The operands are still evaluated, and they escape: an
// analysis must assume that unknown code uses them.
func opaqueNode(operands ...wiring.Node) wiring.Node { return node(wiring.Opaque, "", operands...) }
