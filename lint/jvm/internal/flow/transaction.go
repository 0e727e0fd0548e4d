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
	joins       propagation = iota // that of its caller, if there is one
	requires                       // that of its caller, or else a new one
	requiresNew                    // a new one
	leaves                         // none
	afterCommit                    // none, after its caller's has committed
)

// A boundary is what a framework does around a method.
type boundary struct {
	propagation
	readOnly bool
	byProxy  bool // a call on this bypasses it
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

// A Tx is a transaction. Two are the same if they are equal.
type Tx struct {
	State TxState
	Start any // where it began; nil for that of a routine's caller
}

func (tx Tx) cross(b boundary, start any) Tx {
	switch {
	case b.propagation == joins, b.propagation == requires && tx.State != NoTx:
		return tx
	case b.propagation >= leaves:
		return Tx{}
	case b.readOnly:
		return Tx{ReadOnlyTx, start}
	}
	return Tx{OpenTx, start}
}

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
	if c.self && target.boundary.byProxy {
		return c.Within(tx)
	}
	return c.Within(tx).cross(target.boundary, c)
}

// Bypasses reports whether the call is on this, so that a target's @Transactional has no effect.
func (c *Call) Bypasses(target *Routine) bool {
	return c.self && target.boundary.byProxy && (target.boundary.propagation == requires || target.boundary.propagation == requiresNew)
}

// Detaches reports whether the call, or a target if one is given, runs apart from the routine's transaction.
func (c *Call) Detaches(target *Routine) bool {
	bypassed := target == nil || c.self && target.boundary.byProxy
	return c.Within(Tx{State: OpenTx}).State == NoTx || !bypassed && target.boundary.propagation >= leaves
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

// MayRunIn reports whether the call has a transaction state in any context of its routine.
func (c *Call) MayRunIn(state TxState) bool {
	for context := range c.In.Contexts {
		if c.Within(Tx{State: context}).State == state {
			return true
		}
	}
	return false
}

// boundaryOf reads the annotations of a method and of its class.
func (h *hierarchy) boundaryOf(m method) boundary {
	find := func(role frameworks.Role) (classfile.Annotation, bool) {
		if a, ok := h.methodAnnotation(m, role); ok || m.Flags.Has(classfile.Private|classfile.Static) || m.Name == "<init>" {
			return a, ok
		}
		return h.classAnnotation(m.class.Name, role, m.class.Module)
	}
	tx, transactional := find(frameworks.Transactional)
	async, isAsync := find(frameworks.Async)
	b := boundary{byProxy: isSpring(tx) || isSpring(async) || slices.ContainsFunc(m.class.Annotations, isSpring)}
	if transactional {
		b.propagation = propagationOf(tx.Value("propagation", "value"))
		b.readOnly = tx.Value("readOnly") == "1" || strings.HasSuffix(tx.Type, "/ReadOnly")
	}
	switch {
	case h.methodHas(m, frameworks.ModuleListener), isAsync && (b.propagation == requires || b.propagation == requiresNew):
		b.propagation = requiresNew
	case isAsync:
		b.propagation = leaves
	case !transactional && (h.methodHas(m, frameworks.Lifecycle) || h.is(m.class.Name, frameworks.InTransaction, m.class.Module)):
		b.propagation = requires
	}
	return b
}

func isSpring(a classfile.Annotation) bool { return strings.HasPrefix(a.Type, "org/springframework/") }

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

// findContexts passes the state of the transaction from the entry points down the calls.
// A routine that nothing else calls is an entry point.
func (p *Program) findContexts() {
	type context struct {
		*Routine
		TxState
	}
	var work []context
	reach := func(r *Routine, tx Tx, by *Call) {
		if _, known := r.Contexts[tx.State]; !known {
			r.Contexts[tx.State] = by
			work = append(work, context{r, tx.State})
		}
	}
	enter := func(r *Routine) {
		for reach(r, Tx{}.cross(r.boundary, r), nil); len(work) > 0; work = work[1:] {
			for _, c := range work[0].Calls {
				for _, target := range c.invoked() {
					reach(target, c.Enter(Tx{State: work[0].TxState}, target), c)
				}
			}
		}
	}
	for _, r := range p.Routines {
		if !slices.ContainsFunc(r.Callers, func(c *Call) bool { return c.invoked() != nil && c.In != r }) {
			enter(r)
		}
	}
	for _, r := range p.Routines { // in a cycle that no entry point reaches
		if len(r.Contexts) == 0 {
			enter(r)
		}
	}
}

// invoked returns the targets that may run during the call.
func (c *Call) invoked() []*Routine {
	if c.Kind == Defer || c.Kind == Create {
		return nil
	}
	return c.Targets
}

// MayBeCalledBack reports whether a library may call the routine, in a transaction that is not known:
// it is a listener that joins the transaction of its event, or its class extends a type that was not read.
func (p *Program) MayBeCalledBack(r *Routine) bool {
	if r.listens && !r.AfterCommit && r.boundary.propagation == joins {
		return true
	}
	isLibrary := func(a ancestor) bool { return a.class == nil && !isPlatform(a.name) && p.catalog.Types[a.name] == nil }
	return r.method.Flags.Has(classfile.Public|classfile.Protected) && slices.ContainsFunc(p.lineage(r.Class), isLibrary)
}
