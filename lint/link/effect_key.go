package link

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// An effectKey identifies an effect within its function. Effects with equal keys are duplicates.
// Most fields copy the field of Effect with the same name, in a comparable form.
type effectKey struct {
	site, arg int
	kind      catalog.Effect
	function  string
	verb      sqltext.Verb
	table     string
	keyName   string // a helper that sets several headers has an effect for each

	// These fields identify the database handle, Effect.Tx.
	txKind       effects.Kind
	txIndex      int
	txOf, txText string

	calleeOf         string // the function that owns the parameter in Callee
	callee, sql, row int    // the indexes of the parameters in Callee, SQL and row; row may be rowIsNoParam

	handlerKeys                   string
	dispatchMethod, dispatchField string
	dispatchParam                 int
	returned                      returnedFunc
	closureCall                   *Site

	loops                           lifetime
	outcome                         outcome
	low                             bool // the confidence is Low; Medium and High count as equal
	inTx, retried, afterPanic       bool
	told, paired, pairedInGenerated bool
}

// rowIsNoParam is the row of an effectKey if the stored value is not a parameter.
const rowIsNoParam = -1

func (e *Effect) key() effectKey {
	k := effectKey{
		site: e.Site.Index, arg: e.Arg, kind: e.Kind, function: e.Func, verb: e.Verb, table: e.Table,
		txKind: e.Tx.Kind, txIndex: e.Tx.Index, txOf: e.Tx.Of, txText: e.Tx.Text,
		calleeOf: e.Callee.Of, callee: e.Callee.Index, sql: e.SQL.Index, row: rowIsNoParam, closureCall: e.closureCall, returned: e.returned,
		loops: e.loops, outcome: e.outcome, low: e.Confidence == Low, inTx: e.InTx, retried: e.Retried,
		told: e.Told, paired: e.paired, pairedInGenerated: e.pairedInGenerated, afterPanic: e.followsPanic(),
	}
	if e.accessesKey() {
		k.keyName = e.keyName()
	}
	if e.row.Kind == effects.Param {
		k.row = e.row.Index
	}
	if e.handler != nil {
		k.handlerKeys = fmt.Sprint(e.handler.registered)
	}
	if d := e.dispatch; d.isSet() {
		k.dispatchMethod, k.dispatchField, k.dispatchParam = d.method.Key, d.field, d.param
	}
	return k
}

// An effectClass is coarser than an effectKey: it omits details such as the site and the table, and so groups
// the effects that rules treat alike. A site or a function keeps a limited number of effects of each class,
// so that many harmless effects cannot displace an effect that a rule needs.
type effectClass struct {
	kind       catalog.Effect
	verb       sqltext.Verb
	how        effects.How
	confidence Confidence
	loops      lifetime
	outcome    outcome

	arg, callee, sql int // indexes of arguments and parameters
	calleeOf         string
	handlerKeys      string
	dispatchMethod   *Func
	returned         returnedFunc
	closureCall      *Site

	bookkeeping bool // the table records duplicates or limits
	identifies  bool // the header or field holds an idempotency key or an event id
	onTx        bool // the handle is a transaction

	apart, inTx, retried, ignore     bool
	told, paired, byName, unknownSQL bool
}

func (e *Effect) class() effectClass {
	c := effectClass{
		kind: e.Kind, verb: e.Verb, how: e.How, confidence: e.Confidence, loops: e.loops, outcome: e.outcome,
		arg: e.Arg, callee: e.Callee.Index, sql: e.SQL.Index, calleeOf: e.Callee.Of, dispatchMethod: e.dispatch.method,
		bookkeeping: isBookkeepingTable(e.Table), onTx: e.Tx.Tx, closureCall: e.closureCall, returned: e.returned,
		apart: e.Apart, inTx: e.InTx, retried: e.Retried, ignore: e.Ignore,
		told: e.Told, paired: e.paired, byName: e.byName, unknownSQL: e.unknownSQL,
	}
	if e.handler != nil {
		c.handlerKeys = strings.Join(e.handler.registered, " ")
	}
	if e.accessesKey() {
		name := e.keyName()
		c.identifies = catalog.IsKeyName(name) || catalog.IsEventID(name)
	}
	return c
}

// accessesKey reports whether the effect sets or reads a header or a field.
func (e *Effect) accessesKey() bool { return e.Kind == catalog.SetKey || e.Kind == catalog.ReadKey }

// keyName returns the name of the header or field that the effect accesses.
func (e *Effect) keyName() string { return e.At().Roles[catalog.Key].Text }
