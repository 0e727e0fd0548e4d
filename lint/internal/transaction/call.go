package transaction

import (
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the questions that a run asks about one call. The answers come from two sources: the syntax tree
// (call.expr), and the linked site, with the facts of the catalogue.

// A call is a call of one callee, with the receiver and the arguments evaluated.
type call struct {
	expr   *wiring.Node // the Call node
	site   *link.Site   // the facts that linking has about the call; nil if there are none
	callee *abstractValue
	recv   valueSet // nil for a function
	args   []valueSet
}

// returns reports whether the type of the call's first result is of a sort.
func (c call) returns(sort wiring.Sort) bool { return c.expr.Sort == sort }

// operands returns the values of the arguments and of the receiver.
func (c call) operands() valueSet { return append(slices.Concat(c.args...), c.recv...) }

// contextArg returns the first argument that is a context, or nil.
func (c call) contextArg() valueSet {
	for i, arg := range c.expr.Args() {
		if arg.Sort == wiring.Context {
			return c.args[i]
		}
	}
	return nil
}

// txOperand returns the argument that the catalogue names as the transaction, or else the receiver.
func (c call) txOperand() valueSet {
	named, ok := c.site.Roles[catalog.Tx]
	if !ok {
		return c.recv
	}
	// The role holds a copy of the operand and not its position, so the operand is found by comparison.
	isNamed := func(operand effects.Value) bool { return reflect.DeepEqual(operand, named) }
	if namesReceiver := c.recv != nil && isNamed(c.site.Recv); namesReceiver {
		return c.recv
	}
	if i := slices.IndexFunc(c.site.Args, isNamed); i >= 0 && i < len(c.args) {
		return c.args[i]
	}
	return c.recv
}

// beginsOn returns the handle on which a call begins a transaction: the receiver, or db in BeginFunc(ctx, db, f).
func (c call) beginsOn(e *link.Effect) valueSet {
	hasHandleArgument := len(c.args) > 2 // a context, a handle and a function
	if c.recv == nil && e.Kind == catalog.RunTx && hasHandleArgument {
		return c.args[1]
	}
	return c.recv
}

// hasDeclaredEffect reports whether the configuration, the catalogue or a directive
// says what the call does, so that the callee's body is not run.
func (c call) hasDeclaredEffect() bool {
	s := c.site
	switch {
	case s == nil:
		return false
	case s.Configured: // the configuration overrides the body
		return true
	case isGuessedFromSignature(s): // the body overrides a guess
		return false
	case catalogLists(s, catalog.Outbox): // the call itself is the insert
		return true
	case hasCatalogEffect(s): // no other effect of the catalogue replaces a body
		return false
	}
	// The catalogue has no effect for the call, so linking has added this one. A possible write is only a guess,
	// and an effect that comes from a library's method is not declared for this call.
	e := directEffect(s)
	return e != nil && !e.MayWrite() && !callsLibrary(s)
}

// callsTypeParameter reports whether the callee is a method of a type parameter, which linking has resolved.
func (c call) callsTypeParameter() bool {
	isCallee := func(t link.Target) bool { return isOwnCallee(t) && lastName(t.Name) == lastName(c.callee.text) }
	return c.site != nil && slices.ContainsFunc(c.site.Targets, isCallee)
}

// isDriver reports whether the callee, which must be a function, belongs to a database library or is
// generated for one. A static call of which the catalogue knows nothing is assumed to be such a call.
func (c call) isDriver() bool {
	if c.callee.code.Sort == wiring.Driver {
		return true
	}
	if c.site == nil {
		return false
	}
	isStatic := !isInterfaceCall(c.site) && c.site.Func != ""
	hasNotes := c.site.Notes[note.Library] != "" || c.site.Notes[note.Role] != ""
	return isStatic && !hasNotes && !hasCatalogEffect(c.site)
}

// readsContext reports whether the call is ctx.Value(key).
func (c call) readsContext() bool {
	if c.callee.text != "Value" || len(c.args) != 1 {
		return false
	}
	receiver := c.expr.Callee().Owner()
	return receiver.Sort == wiring.Context
}

// letsArgumentsEscape reports whether the arguments of a call that is not followed may reach other code of the repository.
func (c call) letsArgumentsEscape() bool {
	if c.callee.kind != kindFunc { // an unknown function value may be any function
		return true
	}
	// A library's method may store its arguments in a value that the caller has passed, as in r.WithContext(ctx).
	onParameter := c.recv.some((*abstractValue).isFromParameter)
	isDeclaredFunc := c.callee.code.Op == wiring.Func // and no method of an interface
	isDatabaseLibrary := c.callee.code.Sort == wiring.Driver
	return onParameter && isDeclaredFunc && !isDatabaseLibrary
}

// pavedRole returns the role of a call of pavedroad, or "".
func (c call) pavedRole() string { return paved.Note(c.site, note.Role) }

// endsTransaction reports whether a call commits or rolls back the transaction of its handle, by a method or by SQL.
func (c call) endsTransaction(e *link.Effect) bool {
	if e.Kind == catalog.Commit || e.Kind == catalog.Rollback {
		// The end of a savepoint leaves the transaction open, and pavedroad may commit the transaction that it lends.
		callsPavedroad := c.pavedRole() != ""
		return !callsPavedroad && !c.recv.inSavepoint()
	}
	return isEndOfTransaction(c.site.Roles[catalog.SQL].Text)
}

// isEndOfTransaction reports whether an SQL statement is a COMMIT or a ROLLBACK, or a synonym of either.
func isEndOfTransaction(statement string) bool {
	words := strings.Fields(strings.ReplaceAll(strings.ToLower(statement), ";", " "))
	if len(words) == 0 || slices.Contains(words, "to") { // ROLLBACK TO SAVEPOINT
		return false
	}
	return slices.Contains([]string{"commit", "end", "rollback", "abort"}, words[0])
}
