package effects

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file records the interface values and SQL statements that are stored in fields
// and package variables:
//
//	s.bus = kafka.New()
//	s.insert, err = db.Prepare("INSERT INTO orders …")

// outsideLiteral tells store that an assignment is in no composite literal, such as s.bus = b.
const outsideLiteral = ""

// store records the assignment of e, whose abstract value is v, to a slot (a field or a package variable) of
// type target. If the slot is a field in a composite literal, literal is the position of that literal.
// Otherwise literal is outsideLiteral.
//
// If the slot holds an interface, store adds a site, from which package link learns the dynamic type. The site
// has no effect, so the site is not part of the control flow.
func (r *flowRecorder) store(slot string, target types.Type, e ast.Expr, v Value, literal string) {
	r.storeTexts(slot, target, e, v)
	holdsInterface := hasImplementers(target) || r.wrapsInterface(target)
	if !holdsInterface || r.isNil(e) || r.body.isFull() {
		return
	}
	r.convert(target, r.typeOf(e))
	r.body.addSiteWithoutStep(Site{
		Pos:   r.position(e.Pos()),
		Notes: map[string]string{note.Store: slot, note.Literal: literal},
		Args:  []Value{r.withDynamicType(target, e, v)},
	})
}

// withDynamicType adds the concrete type to a value that is converted to the interface target.
func (r *flowRecorder) withDynamicType(target types.Type, e ast.Expr, v Value) Value {
	if !hasImplementers(target) {
		return v
	}
	if r.isNil(e) {
		return Value{Text: note.Nil} // the marker tells nil from a value that is merely unknown
	}
	t := r.typeOf(e)
	concrete := named(t)
	if concrete == nil || isInterface(t) {
		return v
	}
	name := qualified(concrete.Obj())
	isKnownToLinker := r.isOwn(concrete.Obj()) || r.table.libraryTypes[name]
	if isKnownToLinker {
		v.Type = name
	}
	return v
}

// hasImplementers reports whether a type is an interface whose values are traced to their concrete types.
// That is any interface with methods, except for error and the interfaces of package context.
func hasImplementers(t types.Type) bool {
	iface, ok := underlying(t).(*types.Interface)
	if !ok || iface.NumMethods() == 0 {
		return false
	}
	n := named(t)
	if n == nil {
		return true
	}
	isPredeclared := n.Obj().Pkg() == nil
	return !isPredeclared && pkgPath(n.Obj()) != "context"
}

// wrapsInterface reports whether a type is an own struct with a field of interface type.
func (r *flowRecorder) wrapsInterface(t types.Type) bool {
	n := named(t)
	if n == nil || r.ownType(t) == "" {
		return false
	}
	return hasField(n, func(field *types.Var) bool { return hasImplementers(field.Type()) })
}

// storeTexts records the SQL statements and Redis scripts that are assigned to a slot:
// as a string, in a container of strings, or as a prepared statement.
func (r *flowRecorder) storeTexts(slot string, target types.Type, e ast.Expr, v Value) {
	isPrepared := isPreparedStatement(target)
	mayHoldStatement := isPrepared || isString(target) || isString(elem(target))
	if !mayHoldStatement {
		return
	}
	candidates := slices.Concat([]Value{v}, v.Parts, r.constantElements(e))
	if isPrepared && v.isLocalResult() { // db.Prepare(query)
		candidates = append(candidates, r.body.site(v.Index).Args...)
	}
	for _, c := range candidates {
		texts := Ref{Name: valueflow.Texts(slot)} // names the statements that the slot may hold
		switch {
		case c.Kind == Const && isStatementText(c.Text):
			texts.Args = []string{c.Text}
			r.add(Flow{Into: texts})
		case isPrepared && c.isStored(): // db.Prepare(s.query) takes its statement from another slot
			r.add(Flow{Into: texts, From: &Ref{Name: valueflow.Texts(c.Text)}})
		}
	}
}

// constantElements returns the constants among the elements of a composite literal.
func (r *flowRecorder) constantElements(e ast.Expr) []Value {
	lit, ok := e.(*ast.CompositeLit)
	if !ok {
		return nil
	}
	var values []Value
	for _, element := range lit.Elts {
		if c := r.constantOf(elementValue(element)); c != nil {
			values = append(values, constValue(c))
		}
	}
	return values
}

// isPreparedStatement reports whether a type is named like sql.Stmt or redis.Script.
func isPreparedStatement(t types.Type) bool {
	name := typeName(t)
	return strings.HasSuffix(name, "Stmt") || isOneOf(name, "Script", "Lua")
}

// isStatementText reports whether a text is an SQL statement or a Redis script.
func isStatementText(text string) bool {
	if valueflow.IsScript(text) {
		return true
	}
	hasSeveralWords := strings.ContainsAny(text, " \n")
	return hasSeveralWords && sqltext.Read(text).Verb != sqltext.Unknown
}
