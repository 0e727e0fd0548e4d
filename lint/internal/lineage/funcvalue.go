package lineage

import (
	"go/ast"
	"go/types"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/naming"
)

// This file adds the Func nodes, which stand for functions that are used as values. The Text of a Func is
// the key (the unique name) of the function, by which the analysis later finds the function's body.

// funcValue adds a declared function or a method that is used as a value.
func (b *builder) funcValue(e ast.Expr, f *types.Func) int {
	n := Node{Op: Func, Text: f.Origin().FullName(), With: b.typeArguments(e, f), Guard: b.guard}
	if selector, ok := e.(*ast.SelectorExpr); ok && b.Info.Selections[selector] != nil {
		if b.Info.Selections[selector].Kind() == types.MethodExpr { // T.Method takes its receiver as an argument
			return b.addUnknown("the method expression " + f.Name())
		}
		n.In = []int{b.value(selector.X)} // the method value x.M binds the receiver x
	}
	if isAbstract(f) { // an interface's method has no body, so its label replaces the key
		var params []string
		for p := range f.Signature().Params().Variables() {
			params = append(params, p.Type().String())
		}
		n.Text = MethodLabel(f.Name(), params)
	}
	return b.add(n)
}

// MethodLabel returns the label of an interface's method that is used as a value. params holds the types of the parameters.
func MethodLabel(name string, params []string) string {
	return name + "(" + strings.Join(params, ",") + ")"
}

// funcLiteral adds the body of a function literal, and then the literal's Func node. The inputs of
// that node are the final values of the parameters that the literal changes. With holds the body's first node.
func (b *builder) funcLiteral(e *ast.FuncLit) int {
	sig, ok := b.Info.TypeOf(e).(*types.Signature)
	if !ok {
		return zero
	}
	key := b.literalKey(e)
	firstNode := len(b.graph)
	b.depth++
	exits := b.function(key, sig, e.Body)
	b.depth--
	return b.add(Node{Op: Func, Text: key, In: exits, With: []int{firstNode}, Guard: b.guard})
}

// literalKey returns the key of a function literal. A literal that is called in place
// has no summary, and gets a key from its position: "a/b.F$12:3".
func (b *builder) literalKey(e *ast.FuncLit) string {
	if key := b.Literals[e]; key != "" {
		return key
	}
	at := b.place(e.Pos())
	return naming.Literal(b.key, at.Line) + ":" + strconv.Itoa(at.Column)
}
