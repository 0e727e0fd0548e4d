package transaction

import "github.com/evctl/evctl/lint/internal/wiring"

// An abstractValue stands for one value at run time. The heap holds the assignments to its fields.
type abstractValue struct {
	kind   kind
	text   string              // a constant or a name; each kind below says which
	from   valueSet            // the values that this value is made from; each kind below says how
	fields map[string]valueSet // the initial values of the fields
	born   int                 // the heap's clock at the allocation; 0 if the heap did not allocate the value

	typeName string // the named type of a constant, so that context keys of two types differ

	code  *wiring.Node // the syntax tree of a function value
	frame *frame       // the call whose variables a closure captures, or the call that made an error

	fromParameter bool // an external value comes from a parameter, and so may be a caller's transaction
	beganTx       bool // an external value has begun a transaction, and so is assumed to be a pool
	begin         *use // the statement that began a transaction; nil if the run did not begin it
	lent          bool // the library pavedroad lends the transaction to a handler, and commits it
	savepoint     bool // a commit of the value leaves its transaction open

	// priorWrite is set in an error and in the result of a write. It is the request's first
	// write before the value arose, or requestState.noWrite if nothing had been written.
	priorWrite *use
	// refusal is set only in the marker that droppedCell holds: a response that rolls back a write.
	refusal *Refusal
}

// A kind classifies abstract values.
type kind int

// The kinds up to kindError are compared by content, and the others by identity.
const (
	kindUnknown  kind = iota
	kindNil           // nil, or a zero value
	kindConstant      // a constant with the value .text
	kindError         // an error; .text names its package variable, if it has one
	kindExternal      // a value that existed before the run
	kindPool          // a connection pool
	kindTx            // a transaction
	kindDerived       // a database library's value, such as a session, made from .from; or the field .text of .from
	kindStruct        // a struct of the type .text with .fields, or a copy of .from
	kindContext       // a context with the parent .from, and its own values in .fields
	kindFunc          // the function .text with the receiver .from, or the closure .code
)

// The texts of the boolean constants.
const (
	trueText  = "true"
	falseText = "false"
)

func (k kind) isComparedByIdentity() bool { return k > kindError }

func (a *abstractValue) equal(b *abstractValue) bool {
	if a == b {
		return true
	}
	if a.kind != b.kind || a.kind.isComparedByIdentity() {
		return false
	}
	return a.text == b.text && a.typeName == b.typeName && a.priorWrite == b.priorWrite
}

// A truth holds the results that a test may have. A value that is no boolean counts as true unless it is nil.
type truth struct{ mayBeTrue, mayBeFalse bool }

func (a *abstractValue) truth() truth {
	switch a.kind {
	case kindNil:
		return truth{mayBeFalse: true}
	case kindConstant:
		return truth{mayBeTrue: a.text != falseText, mayBeFalse: a.text == falseText}
	case kindUnknown, kindExternal:
		return truth{mayBeTrue: true, mayBeFalse: true}
	case kindTx: // a transaction from outside the run is known only by its type, and may be nil
		return truth{mayBeTrue: true, mayBeFalse: !a.isOwnTx()}
	case kindDerived: // a field, or the error of a write, may be nil
		isField := a.text != ""
		return truth{mayBeTrue: true, mayBeFalse: isField || a.knowsPriorWrite()}
	}
	return truth{mayBeTrue: true}
}

// allows reports whether the test may have a result.
func (t truth) allows(result bool) bool {
	if result {
		return t.mayBeTrue
	}
	return t.mayBeFalse
}

func (t truth) not() truth { return truth{mayBeTrue: t.mayBeFalse, mayBeFalse: t.mayBeTrue} }

func (t truth) and(u truth) truth {
	return truth{mayBeTrue: t.mayBeTrue && u.mayBeTrue, mayBeFalse: t.mayBeFalse || u.mayBeFalse}
}

func (t truth) or(u truth) truth {
	return truth{mayBeTrue: t.mayBeTrue || u.mayBeTrue, mayBeFalse: t.mayBeFalse && u.mayBeFalse}
}

// values returns the boolean that the test gives.
func (t truth) values() valueSet {
	switch {
	case t.mayBeTrue == t.mayBeFalse: // both results are possible, or the set of values was empty
		return unknown()
	case t.mayBeTrue:
		return constant(trueText)
	}
	return constant(falseText)
}

// isPool reports whether a value is a pool. An external value is assumed to be a
// pool if it comes from no parameter, or if it has begun a transaction.
func (a *abstractValue) isPool() bool {
	if a.kind == kindExternal {
		return !a.fromParameter || a.beganTx
	}
	return a.kind == kindPool
}

// mayBeCallersTx reports whether a value is assumed to be a pool, but is a transaction
// if a caller passes one. The value's Begin then sets a savepoint.
func (a *abstractValue) mayBeCallersTx() bool { return a.beganTx && a.fromParameter }

// isOwnTx reports whether a value is a transaction that the run began, or that pavedroad lent.
func (a *abstractValue) isOwnTx() bool { return a.isBegunInRun() || a.lent }

// isBegunInRun reports whether a value is a transaction that the run began. The lent transaction is none.
func (a *abstractValue) isBegunInRun() bool { return a.begin != nil }

func (a *abstractValue) isLent() bool { return a.lent }

func (a *abstractValue) isFromParameter() bool { return a.fromParameter }

func (a *abstractValue) isLiteral() bool { return a.kind == kindConstant || a.kind == kindNil }

// hasStructure reports whether a value is known, and more than a literal.
func (a *abstractValue) hasStructure() bool { return a.kind != kindUnknown && !a.isLiteral() }

// knowsPriorWrite reports whether a value remembers what the request had written before the value arose.
func (a *abstractValue) knowsPriorWrite() bool { return a.priorWrite != nil }

// isResultOfWrite reports whether a value is res or err in res, err := tx.Exec(insert), or a field of either.
func (a *abstractValue) isResultOfWrite() bool { return a.kind == kindDerived && a.knowsPriorWrite() }
