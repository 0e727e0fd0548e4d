package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/evctl/evctl/lint/internal/note"
)

// This file finds the variables that an idempotency step shares with the code after the step. Here, a
// step is a function literal that pavedroad runs once for a request, and not a [Step] of the summary.
// A resumed request skips its completed steps, so below it charges an empty id:
//
//	var id string
//	idempotency.Step(ctx, "create", func(…) error { id = insert(); return nil })
//	charge(id)
//
// An access is one use of a variable or of a path of fields, such as order.ID (see access.go).
// An access covers another if its path contains the other's: order covers order.ID.

// A captureAnalysis examines the variables that one step captures.
type captureAnalysis struct {
	*source
	decl     *ast.FuncDecl
	accesses []access  // of the whole declaration
	stepEnd  token.Pos // the end of the call that runs the step
}

// noteCaptures notes the captured variables on the site of a call, if the call runs a function literal as a step.
func noteCaptures(w *walker, site *Site, call *ast.CallExpr) {
	decl := w.decl.syntax
	mayRunStep := site.Notes[note.Role] == note.RoleTx // the catalogue gives this role to idempotency.Step
	if !mayRunStep || len(site.Args) == 0 || decl == nil {
		return
	}
	step := site.Args[len(site.Args)-1]
	if step.Kind != FuncRef {
		return
	}
	// The search is by key, because the argument may be a variable that holds the literal.
	stepKey := step.Text
	for literal, key := range w.summary.literals {
		if key == stepKey {
			c := captureAnalysis{source: w.source, decl: decl, accesses: accessesIn(w.source, decl), stepEnd: call.End()}
			c.noteOn(site, literal)
		}
	}
}

// noteOn examines the variables that the step captures and that code after the step reads. It notes on the site
// whether the step writes such a variable (WritesOuter), uses one that holds a random id (FreshOuter), or
// passes on its address (LendsOuter). A write is the worst case, so the first write ends the search.
func (c captureAnalysis) noteOn(site *Site, step *ast.FuncLit) {
	for i, a := range c.accesses {
		isCaptured := encloses(step, a.at) && !encloses(step, a.variable.Pos())
		if !isCaptured || !c.isReadAfterStep(a) {
			continue
		}
		switch {
		case c.isWrite(a, c.accesses[:i]):
			site.setNote(note.WritesOuter, a.path)
			return
		case c.holdsRandomID(a.variable):
			site.setNote(note.FreshOuter, a.variable.Name())
		case a.takesAddress:
			site.setNote(note.LendsOuter, a.path)
		}
	}
}

// isWrite reports whether an access in the step writes its variable. Passing a pointer counts as a write
// if no other code sets the value. That value is either the whole variable, as in `var id string` followed
// by load(&id) in the step, or a field that the variable's literal omits (see readsOmittedField).
func (c captureAnalysis) isWrite(a access, earlier []access) bool {
	switch {
	case a.writes:
		return true
	case a.takesAddress && c.isUnset(a.variable, earlier):
		return true
	}
	return a.mayWrite() && c.readsOmittedField(a)
}

// isReadAfterStep reports whether code after the step reads an accessed path before an assignment replaces it.
func (c captureAnalysis) isReadAfterStep(inStep access) bool {
	return slices.ContainsFunc(c.accesses, func(read access) bool {
		overlaps := read.covers(inStep) || inStep.covers(read)
		if !read.reads || read.at <= c.stepEnd || !overlaps {
			return false
		}
		return !c.isReplacedBetween(inStep, read)
	})
}

// isReplacedBetween reports whether an assignment replaces the step's value on every path to a later read:
//
//	Step(…, func(…) error { id = insert(); return nil })
//	id = load()
//	charge(id)
func (c captureAnalysis) isReplacedBetween(inStep, read access) bool {
	return slices.ContainsFunc(c.accesses, func(a access) bool {
		overwrites := !a.reads // id = …, unlike id += …
		isBetween := c.stepEnd <= a.at && a.at < read.at
		alwaysPrecedesRead := isBetween && encloses(a.block, read.at)
		// The step's value is lost if the assignment overwrites all that the step accessed, or all that is read.
		coversEither := a.covers(inStep) || a.covers(read)
		return overwrites && alwaysPrecedesRead && coversEither
	})
}

// isUnset reports whether a variable is declared without a value, and has no earlier access.
func (c captureAnalysis) isUnset(variable types.Object, earlier []access) bool {
	isZero := containsNode(c.decl, func(spec *ast.ValueSpec) bool {
		return len(spec.Values) == 0 && encloses(spec, variable.Pos())
	})
	return isZero && !slices.ContainsFunc(earlier, func(a access) bool { return a.variable == variable })
}

// readsOmittedField reports whether code after the step reads a field that can only have been
// set through a pointer that the step hands out:
//
//	order := Order{Total: total}
//	Step(…, func(…) error { return insert(&order) })
//	charge(order.ID)
func (c captureAnalysis) readsOmittedField(pointer access) bool {
	value := c.initialValue(pointer.variable)
	if address, ok := value.(*ast.UnaryExpr); ok { // order := &Order{…}
		value = address.X
	}
	literal, ok := value.(*ast.CompositeLit)
	if !ok {
		return false
	}
	return slices.ContainsFunc(c.accesses, func(read access) bool {
		if !read.reads || read.at < c.stepEnd || !pointer.covers(read) {
			return false
		}
		field, readsField := read.outermostField()
		return readsField && !setsField(literal, field) && !c.maySetOutsideStep(pointer, read)
	})
}

// maySetOutsideStep reports whether code before the pointer's block, or between the step
// and a read, may write the path of that read.
func (c captureAnalysis) maySetOutsideStep(pointer, read access) bool {
	return slices.ContainsFunc(c.accesses, func(a access) bool {
		isBetween := c.stepEnd < a.at && a.at < read.at
		isOutside := a.at < pointer.block.Pos() || isBetween
		return isOutside && a.covers(read) && a.mayWrite()
	})
}

// setsField reports whether a struct literal sets a field. A literal without keys sets all fields.
func setsField(literal *ast.CompositeLit, field string) bool {
	return slices.ContainsFunc(literal.Elts, func(element ast.Expr) bool {
		pair, isKeyed := element.(*ast.KeyValueExpr)
		return !isKeyed || types.ExprString(pair.Key) == field
	})
}

// initialValue returns the e of `variable := e`, or nil.
func (c captureAnalysis) initialValue(variable types.Object) ast.Expr {
	declares := func(name ast.Expr) bool { return name.Pos() == variable.Pos() }
	for n := range ast.Preorder(c.decl) {
		assignment, ok := n.(*ast.AssignStmt)
		if !ok {
			continue
		}
		if i := slices.IndexFunc(assignment.Lhs, declares); 0 <= i && i < len(assignment.Rhs) {
			return assignment.Rhs[i]
		}
	}
	return nil
}

// holdsRandomID reports whether a variable is declared with a random id. An id from within
// a function literal does not count, because the result of a step is stored.
func (c captureAnalysis) holdsRandomID(variable types.Object) bool {
	value := c.initialValue(variable)
	if value == nil {
		return false
	}
	found := false
	ast.Inspect(value, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && makesRandomID(c.callee(call)) {
			found = true
		}
		_, isLiteral := n.(*ast.FuncLit)
		return !isLiteral
	})
	return found
}

func makesRandomID(f types.Object) bool {
	if f == nil || f.Pkg() == nil {
		return false
	}
	return isOneOf(f.Pkg().Name()+"."+f.Name(),
		"uuid.New", "uuid.NewString", "uuid.NewRandom", "uuid.NewV4", "uuid.NewV7",
		"ulid.Make", "xid.New", "ksuid.New", "rand.Text")
}
