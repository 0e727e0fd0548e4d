package effects

import (
	"go/ast"
	"go/types"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// noteBuiltStatement makes a writing SQL statement a part of the variable that it is appended to.
// Otherwise this query would count as a read:
//
//	b.WriteString("INSERT INTO orders …")
//	db.QueryRow(b.String())
func (w callWalker) noteBuiltStatement(c staticCall) {
	var builder ast.Expr
	var text Value
	selector, isSelector := c.syntax.Fun.(*ast.SelectorExpr)
	switch name := c.callee.Name(); {
	case name == "WriteString" && isSelector && len(c.args) == 1:
		builder, text = selector.X, c.args[0]
	case isOneOf(name, "Fprintf", "Fprint", "Fprintln") && len(c.args) > 1:
		builder, text = c.syntax.Args[0], sprintf(c.args[1:])
	}
	if text.Kind != Const || !sqltext.Read(text.Text).Verb.Writes() {
		return
	}
	if address, ok := builder.(*ast.UnaryExpr); ok { // &b
		builder = address.X
	}
	name, _ := builder.(*ast.Ident)
	if variable, ok := w.info().Uses[name].(*types.Var); ok {
		w.vars.set(variable, Value{Kind: Local, Text: w.place(c.syntax), Parts: knownParts(text, w.vars.valueOf(variable))})
	}
}
