// This file models the results of calls whose body is not followed.

package transaction

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/wiring"
)

// callLibrary records the effect of a call whose body is not followed. It returns two results, as in v, err := f().
// Only ctx.Value(key) has one result, so that evaluateList can predict ok in tx, ok := ctx.Value(key).(*sql.Tx).
func (r *run) callLibrary(c call) []valueSet {
	if c.callsRecoveryPoint() {
		return r.request.readPoint(c)
	}
	r.request.respond(c, r.top)
	result := r.libraryResult(c)
	if c.site != nil {
		result = r.applyEffect(c, result)
	}
	r.runCallbacks(c, nil) // applyEffect has run the callbacks that get a transaction
	if c.readsContext() {
		return []valueSet{r.contextValue(c.recv, contextKey(c.args[0]))}
	}
	if c.letsArgumentsEscape() {
		r.escape(c.expr.Pos, c.args...)
	}
	if result[0].knowsPriorWrite() { // the error of a write tells as much as its result
		return []valueSet{result, result}
	}
	return []valueSet{result, unknown()}
}

// libraryResult returns the first result of a call, before its effect is applied.
func (r *run) libraryResult(c call) valueSet {
	name := c.callee.text
	switch {
	case name == "context.Background", name == "context.TODO":
		return r.allocate(abstractValue{kind: kindContext})
	case name == "context.WithValue" && len(c.args) == 3:
		parent, key, value := c.args[0], c.args[1], c.args[2]
		return r.newContext(parent, map[string]valueSet{contextKey(key): value})
	case c.callee.kind != kindFunc:
		return unknown()
	}

	isMethodCall := c.recv != nil
	opensTable := !isMethodCall && c.site != nil && catalogLists(c.site, catalog.OpenTable)
	onResultOfWrite := len(c.recv) == 1 && c.recv[0].isResultOfWrite()
	switch {
	case opensTable && c.txOperand() != nil: // the statements on the table run on the handle that the function is given
		return r.derive(c.txOperand())
	case onResultOfWrite: // result.RowsAffected()
		return c.recv
	case c.returns(wiring.Data): // plain data, such as a string, holds no handle
		return unknown()
	case c.returns(wiring.Context):
		return r.contextResult(c)
	}
	return r.handleResult(c)
}

// contextResult returns the context that a library's call returns. That context is assumed to keep its parent's values.
// A call that also gets a transaction may store it under any key, so its result is not the parent.
func (r *run) contextResult(c call) valueSet {
	parent := c.contextArg()
	switch {
	case parent != nil && !r.holdsTx(c.args...): // context.WithTimeout(ctx, d)
		return parent
	case c.recv.allOf(kindExternal): // r.Context()
		return r.newContext(c.recv, nil)
	}
	return unknown()
}

// handleResult returns a result that may be a handle. The result is assumed to run on the same
// transaction or pool as the receiver, as in tx.Where(…), or as an argument, as in New(tx).
func (r *run) handleResult(c call) valueSet {
	if c.recv != nil {
		keepsReceiver := c.isDriver() || r.holdsTx(c.recv)
		if keepsReceiver {
			return r.derive(c.recv)
		}
	}
	if inner := r.wrappedTransactions(c.args); inner != nil {
		return r.derive(inner)
	}
	isDriverFunc := c.recv == nil && c.callee.code.Sort == wiring.Driver
	onParameter := c.recv.allOf(kindExternal) && c.recv[0].fromParameter
	switch {
	case isDriverFunc && strings.HasPrefix(lastName(c.callee.text), "Open"): // sql.Open(driver, dsn)
		return pool()
	case onParameter && len(c.args) == 0: // a getter, such as c.Request(), returns a part of what the caller has passed
		return parameter()
	}
	return unknown()
}

// derive returns a value that a database library makes of a handle, such as a session.
func (r *run) derive(handle valueSet) valueSet {
	return r.allocate(abstractValue{kind: kindDerived, from: handle})
}

func (r *run) newContext(parent valueSet, values map[string]valueSet) valueSet {
	return r.allocate(abstractValue{kind: kindContext, from: parent, fields: values})
}
