package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// A propagation says in which transaction some code runs.
type propagation int

const (
	joins       propagation = iota // the caller's transaction, if there is one
	requires                       // the caller's transaction, or else a new one
	requiresNew                    // a new transaction
	leaves                         // no transaction
	afterCommit                    // no transaction, after the caller's commit
)

// ensuresTx reports whether the code always runs in a transaction.
func (p propagation) ensuresTx() bool { return p == requires || p == requiresNew }

// detaches reports whether the code never runs in a transaction.
func (p propagation) detaches() bool { return p == leaves || p == afterCommit }

// A boundary is the transaction handling that a framework puts around a method, as for @Transactional.
type boundary struct {
	propagation
	readOnly bool
	byProxy  bool // a proxy applies the boundary, so this.method() bypasses it
}

// A scope is a part of a routine with a boundary of its own, such as the lambda of a TransactionTemplate.
type scope struct {
	outer *scope
	propagation
	explicit bool // it ends with a call of commit or rollback
}

// A TxState says whether a transaction is open.
type TxState int

// The states.
const (
	NoTx TxState = iota
	ReadOnlyTx
	OpenTx
)

// A Tx is a transaction. Two are equal if they have the same state, and the same code began them or both are inherited.
type Tx struct {
	State TxState
	Start any // identifies the routine, call or scope that began the transaction; nil if inherited from the caller
}

// cross returns the transaction inside a boundary. A new transaction is identified by start.
func (tx Tx) cross(b boundary, start any) Tx {
	switch {
	case b.propagation == joins, b.propagation == requires && tx.State != NoTx:
		return tx
	case b.propagation.detaches():
		return Tx{}
	case b.readOnly:
		return Tx{ReadOnlyTx, start}
	}
	return Tx{OpenTx, start}
}

// within returns the transaction inside a scope, given the routine's transaction. A nil scope is the routine itself.
func (s *scope) within(tx Tx) Tx {
	if s == nil {
		return tx
	}
	return s.outer.within(tx).cross(boundary{propagation: s.propagation}, s)
}

// Within returns the transaction at a call, given that of its routine.
func (c *Call) Within(tx Tx) Tx { return c.scope.within(tx) }

// Enter returns the transaction of a target, given that of the call's routine.
func (c *Call) Enter(tx Tx, target *Routine) Tx {
	if c.skipsProxy(target) {
		return c.Within(tx)
	}
	return c.Within(tx).cross(target.boundary, c)
}

// Bypasses reports whether the call is on this, so that a target's @Transactional has no effect.
func (c *Call) Bypasses(target *Routine) bool {
	return c.skipsProxy(target) && target.boundary.ensuresTx()
}

// skipsProxy reports whether the call is on this, and so misses the proxy that applies a target's boundary.
func (c *Call) skipsProxy(target *Routine) bool { return c.self && target.boundary.byProxy }

// Detaches reports whether the call or its target runs apart from the routine's transaction.
// The target is nil for a call of a library.
func (c *Call) Detaches(target *Routine) bool {
	scopeLeavesTx := c.Within(Tx{State: OpenTx}).State == NoTx
	if scopeLeavesTx {
		return true
	}
	return target != nil && !c.skipsProxy(target) && target.boundary.detaches()
}

// IsAfterCommit reports whether the call is in a callback that runs after the commit.
func (c *Call) IsAfterCommit() bool {
	for s := c.scope; s != nil; s = s.outer {
		if s.propagation == afterCommit {
			return true
		}
	}
	return false
}

// boundaryOf reads the annotations of a method and of its class.
func (h *hierarchy) boundaryOf(m method) boundary {
	find := func(role frameworks.Role) (classfile.Annotation, bool) {
		// The annotation of a class applies only to the methods that a proxy can intercept.
		ignoresClass := m.Flags.Has(classfile.Private|classfile.Static) || m.Name == "<init>"
		if a, ok := h.methodAnnotation(m, role); ok || ignoresClass {
			return a, ok
		}
		return h.classAnnotation(m.class.Name, role, m.class.Module)
	}
	tx, transactional := find(frameworks.Transactional)
	async, isAsync := find(frameworks.Async)
	b := boundary{byProxy: isSpring(tx) || isSpring(async) || slices.ContainsFunc(m.class.Annotations, isSpring)}
	if transactional {
		b.propagation = propagationOf(tx.Value("propagation", "value"))
		// A class file holds the value true of an annotation as 1.
		b.readOnly = tx.Value("readOnly") == "1" || strings.HasSuffix(tx.Type, "/ReadOnly")
	}
	switch {
	case h.methodHas(m, frameworks.ModuleListener), isAsync && b.ensuresTx():
		b.propagation = requiresNew // another thread cannot join the caller's transaction
	case isAsync:
		b.propagation = leaves
	case !transactional && h.isCalledInTx(m):
		b.propagation = requires
	}
	return b
}

// isCalledInTx reports whether a framework calls a method in a transaction, as JPA calls a @PostPersist method.
func (h *hierarchy) isCalledInTx(m method) bool {
	return h.methodHas(m, frameworks.Lifecycle) || h.typeHas(m.class.Name, frameworks.InTransaction, m.class.Module)
}

func isSpring(a classfile.Annotation) bool { return strings.HasPrefix(a.Type, "org/springframework/") }

// propagationOf translates the propagation that @Transactional names. The default is REQUIRED.
func propagationOf(name string) propagation {
	switch name {
	case "SUPPORTS":
		return joins
	case "REQUIRES_NEW":
		return requiresNew
	case "NOT_SUPPORTED", "NEVER":
		return leaves
	}
	return requires
}
