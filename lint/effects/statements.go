package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// storeTexts records the SQL statements and Redis scripts that go into a field, a
// package variable or a result: as a string, in a map of strings, or prepared.
func (w *walker) storeTexts(slot string, into types.Type, e ast.Expr, v Value) {
	n := named(into)
	prepared := n != nil && (strings.HasSuffix(n.Obj().Name(), "Stmt") || n.Obj().Name() == "Script" || n.Obj().Name() == "Lua")
	if !prepared && !isText(into) && !isText(elem(into)) {
		return
	}
	values := append([]Value{v}, v.Parts...)
	if lit, ok := e.(*ast.CompositeLit); ok {
		for _, element := range lit.Elts {
			if kv, ok := element.(*ast.KeyValueExpr); ok {
				element = kv.Value
			}
			if c := w.info().Types[element].Value; c != nil {
				values = append(values, Value{Kind: Const, Text: constText(c)})
			}
		}
	}
	if prepared && v.Kind == Result && v.Of == "" {
		values = append(values, w.fn.Sites[v.Index].Args...)
	}
	for _, v := range values {
		switch {
		case v.Kind == Const && (valueflow.IsScript(v.Text) || strings.ContainsAny(v.Text, " \n") && sqltext.Read(v.Text).Verb != sqltext.Unknown):
			w.put(Flow{Into: Ref{Name: valueflow.Texts(slot), Args: []string{v.Text}}})
		case prepared && (v.Kind == Global || v.Kind == Field):
			w.put(Flow{Into: Ref{Name: valueflow.Texts(slot)}, From: &Ref{Name: valueflow.Texts(v.Text)}})
		}
	}
}

func isText(t types.Type) bool {
	basic, ok := underlying(t).(*types.Basic)
	return ok && basic.Info()&types.IsString != 0
}
