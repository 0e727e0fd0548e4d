// This file applies the effects that the catalogue gives to calls of a database. A handle is the transaction or the
// connection pool on which a statement runs. The lent transaction is the one that the library pavedroad gives to a
// handler.

package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// hooksNote marks a site at which an ORM also calls methods of the model, such as GORM's AfterCreate.
const hooksNote = "hooks"

// applyEffect applies the direct effect of a call, and returns the call's first result.
// The argument result is that result if the effect does not replace it.
func (r *run) applyEffect(c call, result valueSet) valueSet {
	e := directEffect(c.site)
	if e != nil {
		r.noteLentEnd(c, e)
	}
	usesLentTx := c.pavedRole() == note.RoleTx // the catalogue gives this role to idempotency.Tx and to the recovery points
	begins := e != nil && e.Kind == catalog.Begin
	switch {
	case usesLentTx && !begins: // idempotency.Checkpoint, Step or Call
		r.passRecoveryPoint(c)
		return result
	case e == nil: // no effect on a database
		return result
	case e.MayWrite() && !r.isQueryInTx(c): // the handle of a possible write is not known
		r.record(&use{effect: e, handle: unknown()}, inTopFunction)
		return result
	case usesLentTx: // idempotency.Tx(ctx)
		return r.lend()
	}
	return r.applyDatabaseEffect(c, e, result)
}

// isQueryInTx reports whether a call is a query that surely runs in a transaction. Its handle is known, even if
// its SQL is not.
func (r *run) isQueryInTx(c call) bool {
	return catalogLists(c.site, catalog.Query) && r.handle(c.txOperand()).allOf(kindTx)
}

// noteLentEnd records the first call that may end pavedroad's transaction.
func (r *run) noteLentEnd(c call, e *link.Effect) {
	if r.lentEnd != nil || !c.endsTransaction(e) {
		return
	}
	if r.handle(c.txOperand()).some((*abstractValue).isLent) {
		r.lentEnd = &use{effect: e}
		r.lentEnd.liftToStack(r.top, inTopFunction)
	}
}

// applyDatabaseEffect begins, ends or binds a transaction, or records a write. It returns the call's first result.
func (r *run) applyDatabaseEffect(c call, e *link.Effect, result valueSet) valueSet {
	switch e.Kind {
	case catalog.Begin:
		tx := r.begin(c, e)
		if !beginsInPlace(c) {
			return tx
		}
		r.set(cell{c.recv[0], boundTxCell}, tx)
	case catalog.RunTx: // db.Transaction(func(tx *gorm.DB) error { … })
		tx := r.begin(c, e)
		r.runCallbacks(c, tx)
		if tx[0].isBegunBy(e) { // a nested call gets only a savepoint, and commits nothing
			r.commit(tx)
		}
	case catalog.Commit: // the commit or rollback of a savepoint leaves the transaction open
		if !c.recv.inSavepoint() {
			r.commit(r.handle(c.recv))
		}
	case catalog.Rollback:
		if !c.recv.inSavepoint() {
			r.end(r.handle(c.recv))
		}
	case catalog.BindTx: // queries.WithTx(tx)
		if c.returns(wiring.Context) {
			return r.newContext(c.contextArg(), map[string]valueSet{boundTxCell: c.txOperand()})
		}
		r.runCallbacks(c, c.txOperand())
		return r.derive(c.txOperand())
	default:
		if isAnyWrite(e) || takesSQLFromCaller(e) { // SQL from a caller may be a write
			return r.write(c, e, result)
		}
	}
	return result
}

// isBegunBy reports whether a value is a transaction that the statement with a direct effect has begun.
func (a *abstractValue) isBegunBy(e *link.Effect) bool { return a.begin != nil && a.begin.direct == e }

// beginsInPlace reports whether a call puts its receiver into the new transaction, as in err := session.Begin().
func beginsInPlace(c call) bool {
	_, namesTx := c.site.Roles[catalog.Tx]
	returnsNoHandle := c.returns(wiring.Data)
	return namesTx && returnsNoHandle && len(c.recv) == 1
}

// write records a statement, and runs the hooks of its model in its transaction.
// On a pool, a statement with hooks has a transaction of its own. The result remembers the request's first write
// before the statement, so that a test of the statement's error can tell whether anything was written.
func (r *run) write(c call, e *link.Effect, result valueSet) valueSet {
	handle := r.statementHandle(c, e)
	hooks := hooksOf(c.site)
	mayBeInTxAlready := handle.allOf(kindTx) || handle.contains(unknown()[0]) // all unknown values are equal
	if len(hooks) > 0 && !mayBeInTxAlready {
		handle = r.begin(c, e)
		defer r.commit(handle)
	}
	prior := r.request.firstWrite()
	r.record(&use{effect: e, handle: handle}, inTopFunction)
	for _, hook := range hooks {
		r.follow(call{expr: c.expr, site: c.site, callee: unknown()[0], args: []valueSet{handle}}, hook.Func)
	}
	return r.allocate(abstractValue{kind: kindDerived, from: result, priorWrite: prior})
}

// hooksOf returns the methods of a model that an ORM calls in the transaction of a statement.
// A hook that leads to no write, such as one that sets an id, changes no verdict and is left out.
func hooksOf(s *link.Site) []link.Target {
	if s.Notes[hooksNote] == "" {
		return nil
	}
	isLeftOut := func(t link.Target) bool { return !t.Tx || !isRelevant(t.Func) }
	return slices.DeleteFunc(slices.Clone(s.Targets), isLeftOut)
}

// statementHandle returns the handle that a statement runs on. If a transaction may reach the statement unseen, the
// handle is unknown and no pool, so that the verdict is undecided and not unsafe.
func (r *run) statementHandle(c call, e *link.Effect) valueSet {
	s := c.site
	handle := r.handle(c.txOperand())
	if handle.allOf(kindTx) {
		return handle
	}

	if mayTakeTxFromAnyOperand(s) {
		const maxStructDepth = 3
		if held := r.transactionsIn(maxStructDepth, c.operands()); held != nil {
			return held
		}
		return unknown()
	}

	isGuessedMethod := isGuessedFromSignature(s) && isInterfaceCall(s) && !callsLibrary(s)
	surelyPool := handle.every(func(a *abstractValue) bool { return a.kind == kindPool || a.beganTx })
	switch {
	case !isInterfaceCall(s) && isConnectionMethod(e): // a connection may be in a transaction
		return unknown()
	case isGuessedMethod && !surelyPool: // the implementation may take a transaction from the context
		return unknown()
	}
	return handle
}

// mayTakeTxFromAnyOperand reports whether it is not known which operand of a call holds the transaction. The operand
// is known if the catalogue names it, and for a library's statement, which runs on its receiver. A call that the
// configuration declares may use any operand.
func mayTakeTxFromAnyOperand(s *link.Site) bool {
	_, namesTx := s.Roles[catalog.Tx]
	isLibraryStatement := catalogLists(s, catalog.Write) || catalogLists(s, catalog.Query) || callsLibrary(s)
	knowsOperand := namesTx || isLibraryStatement
	return s.Configured || !knowsOperand
}

// isConnectionMethod reports whether an effect is that of a method such as (*sql.Conn).ExecContext.
func isConnectionMethod(e *link.Effect) bool { return strings.Contains(e.Func, "Conn)") }
