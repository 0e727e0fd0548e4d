package relay

import (
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the statements of a program, and their SQL text. An effect is a chain of calls:
// e.Next is the effect e in the callee, and e.At() is the library call at the end.

// Limits of the search for the constants of a query builder.
const (
	maxDepth     = 8
	maxConstants = 65
)

// sqlOf returns the normalized SQL of an effect. For a query builder it returns
// the constants that the builder was given, joined by commas.
func sqlOf(e *link.Effect) string {
	at := e.At()
	if v := asSeenByCaller(e, at.Roles[catalog.SQL]); v.Kind == effects.Const {
		return sqltext.Normalize(v.Text)
	}
	return sqltext.Normalize(strings.Join(builderConstants(at), " , "))
}

// builderConstants returns the constants in the operands of a call, and in those of the calls that have built its query.
func builderConstants(call *link.Site) (texts []string) {
	for _, operand := range operandsOf(call) {
		for o := range trace.Expand(operand, maxDepth, builderSources) {
			if len(texts) == maxConstants {
				return texts
			}
			if o.Kind == effects.Const {
				texts = append(texts, o.Text)
			}
		}
	}
	return texts
}

// builderSources returns the operands of the call that has built a query, or else the parts of an operand.
func builderSources(o trace.Operand) []trace.Operand {
	if o.Kind == effects.Const {
		return nil
	}
	if call := o.LocalProducer(); call != nil && buildsQuery(call) {
		return operandsOf(call)
	}
	return trace.Operands(o.In, o.Parts...)
}

// buildsQuery reports whether a call prepares a statement, supplies SQL text or chooses a table, for a later call to run.
func buildsQuery(call *link.Site) bool {
	return call.Site.Has(catalog.Prepare) || call.Site.Has(catalog.SQLText) || call.Site.Has(catalog.OpenTable)
}

func operandsOf(call *link.Site) []trace.Operand {
	return trace.Operands(call.In, append([]effects.Value{call.Recv}, call.Args...)...)
}

// asSeenByCaller translates a value from the function that makes an effect's library call to the function of the effect e.
// As long as the value is a parameter, each caller on the effect's path replaces it with its argument.
func asSeenByCaller(e *link.Effect, v effects.Value) effects.Value {
	if isLibraryCall(e) {
		return v
	}
	v = asSeenByCaller(e.Next, v)
	isOwnParam := v.Kind == effects.Param && v.Of == ""
	isDirectCall := e.Arg < 0 // otherwise the effect is in a callback, whose arguments the site does not show
	if isOwnParam && isDirectCall && v.Index < len(e.Site.Args) {
		return e.Site.Args[v.Index]
	}
	return v
}

// statements returns each database effect once, in the function that supplies its text.
func statements(p *link.Program) []*link.Effect {
	var out []*link.Effect
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		for _, s := range f.Sites {
			for _, e := range s.Effects {
				if isStatement(e) && suppliesText(e) {
					out = append(out, e)
				}
			}
		}
	}
	return out
}

// suppliesText reports whether the function of an effect is the innermost one in which the SQL is no parameter.
// That is the caller of a helper such as func exec(query string) { db.Exec(query) }.
func suppliesText(e *link.Effect) bool {
	if e.SQL.Kind == effects.Param {
		return false
	}
	return isLibraryCall(e) || e.Next.SQL.Kind == effects.Param
}

// whereTextIsSupplied returns the rest of an effect's call path from the function that supplies the SQL text.
func whereTextIsSupplied(e *link.Effect) *link.Effect {
	for !isLibraryCall(e) && !suppliesText(e) {
		e = e.Next
	}
	return e
}

// isLibraryCall reports whether an effect's site is the library call itself, and not a call that leads to it.
func isLibraryCall(e *link.Effect) bool { return e.Next == nil }
