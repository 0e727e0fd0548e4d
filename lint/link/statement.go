package link

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file classifies a query by its SQL.

// sqlText returns the SQL of a query: the site's argument, the output of a query builder,
// or the text with which the site's receiver was prepared.
func (s *Site) sqlText() effects.Value {
	v, isArgument := s.Roles[catalog.SQL]
	if !isArgument {
		v = s.Recv
	}
	if call := s.In.definingCall(v); call != nil {
		if call.Has(catalog.SQLText) { // a query builder; the catalogue gives the kind of its statement
			return effects.Value{Kind: effects.Const, Text: call.Notes[noteStatement]}
		}
		if prepared := call.Roles[catalog.SQL]; prepared.Kind != effects.Unknown { // stmt := db.Prepare(text)
			return prepared
		}
	}
	if isArgument || isStored(v) { // a stored receiver is a prepared statement, whose text a textFinder may find
		return v
	}
	return effects.Value{}
}

// An sqlQuery is a call that runs SQL.
type sqlQuery struct {
	text        effects.Value
	in          *Func // the function that text is a value of
	returnsRows bool  // the library's function is meant for reading
}

// classify sets the kind, verb and table of the query's effect. If the SQL is unknown and the library's
// function is meant for writing, the effect keeps its kind.
//
// The result is a second effect for a read that may also write, or nil. A read may write if a writing statement
// or an embedded file may reach it, or if it runs stored code and returns no rows of a table, as SELECT place_order($1) does.
func (q sqlQuery) classify(g *callGraph, e *Effect) (possibleWrite *Effect) {
	var statement sqltext.Statement
	switch q.text.Kind {
	case effects.Param:
		e.SQL = q.text // each caller classifies the query again
	case effects.Const:
		statement = sqltext.Read(q.text.Text)
		e.Verb, e.Table, e.Ignore = statement.Verb, statement.Table, statement.Ignore
	}
	switch {
	case statement.Verb.Writes():
		e.Kind = catalog.Write
	case statement.Verb != sqltext.Unknown: // the SQL is known, and is no write
		e.Kind = catalog.Read
		readsTable := q.returnsRows && statement.Table != ""
		if !readsTable && sqltext.RunsCode(q.text.Text) {
			possibleWrite = e.asPossibleWrite("the statement runs code in the database")
		}
	case q.returnsRows: // the SQL is unknown here, so the texts that may reach the query decide
		e.Kind = catalog.Read
		statements := textFinder{graph: g, accepts: isSQL, partial: true}.find(q.text, q.in)
		if slices.ContainsFunc(statements, mayChangeData) {
			possibleWrite = e.asPossibleWrite("a statement that writes may reach it")
			possibleWrite.unknownSQL = true
		} else if slices.Contains(statements, valueflow.EmbeddedText) {
			possibleWrite = e.asPossibleWrite("its statement is in an embedded file")
			possibleWrite.unknownSQL = true
		}
	}
	return possibleWrite
}

// asPossibleWrite returns a copy of a read as a possible write to an unknown table, for a reason.
func (e *Effect) asPossibleWrite(reason string) *Effect {
	write := *e
	write.Kind, write.Func = mayWrite, reason // a possible effect keeps its reason in Func
	write.Table, write.unknownSQL = "", false
	return &write
}

func isSQL(text string) bool {
	return text == valueflow.EmbeddedText || sqltext.Read(text).Verb != sqltext.Unknown
}

// mayChangeData reports whether a statement writes, or merely runs stored code.
func mayChangeData(text string) bool {
	statement := sqltext.Read(text)
	if statement.Verb.Writes() {
		return true
	}
	return statement.Table == "" && sqltext.RunsCode(text)
}
