package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/internal/note"
)

// maxGuards bounds the guards on one expression. An expression with more guards gets no notes.
const maxGuards = 32

// A guard is a path condition on a range of sites: an expression equals a constant, or
// differs from it. With guards, the linker finds sites that exclude each other:
//
//	if mode == "sync" { publish() }
//	if mode != "sync" { enqueue() }
type guard struct {
	subject  ast.Expr // the tested expression: mode
	value    string   // the constant; "true" if the subject is a whole condition
	equal    bool     // the subject equals the value; otherwise the subject differs
	inLoop   bool     // the test is inside a loop
	from, to int      // the guarded sites are Sites[from:to]
}

// A guardRecorder collects the guards of one function, and writes them as notes of its sites.
type guardRecorder struct {
	*source
	body   *bodyBuilder
	decl   *ast.FuncDecl // nil in an initializer
	panics panicRecorder
	guards []guard
}

// under runs walk, for code that runs only if a condition has the given result. The sites that walk adds
// get the guards of the condition, and are marked if the condition requires a panic.
func (r *guardRecorder) under(cond ast.Expr, result bool, walk func()) {
	from := r.body.nextSite()
	walk()
	if from < r.body.nextSite() {
		r.add(cond, result, from)
		r.panics.mark(cond, result, from)
	}
}

// add records the guards that hold if cond has the given result. The guards cover the sites from index from to
// the latest site. Comparisons are rewritten to == and <, so that opposite tests, such as a < b and a >= b,
// get the same subject.
func (r *guardRecorder) add(cond ast.Expr, result bool, from int) {
	cond = ast.Unparen(cond)
	if not, ok := cond.(*ast.UnaryExpr); ok && not.Op == token.NOT {
		r.add(not.X, !result, from)
		return
	}
	g := guard{subject: cond, value: "true", equal: result, inLoop: r.body.inLoop(), from: from, to: r.body.nextSite()}
	if e, ok := cond.(*ast.BinaryExpr); ok {
		switch e.Op {
		case token.LAND, token.LOR:
			// If a && b is true, both operands are true. If a || b is false, both operands are false.
			if decidesBoth := result == (e.Op == token.LAND); decidesBoth {
				r.add(e.X, result, from)
				r.add(e.Y, result, from)
			}
			// In either case, the whole condition is a guard too.
		case token.EQL, token.NEQ:
			r.addEquality(g, e)
			return
		case token.LSS, token.GEQ: // a >= b is !(a < b)
			g.subject = &ast.BinaryExpr{X: e.X, Op: token.LSS, Y: e.Y}
			g.equal = result == (e.Op == token.LSS)
		case token.GTR, token.LEQ: // a > b is b < a, and a <= b is !(b < a)
			g.subject = &ast.BinaryExpr{X: e.Y, Op: token.LSS, Y: e.X}
			g.equal = result == (e.Op == token.GTR)
		}
	}
	r.guards = append(r.guards, g)
}

// addEquality completes and records g, whose condition is x == y or x != y. If y is a constant, the subject is x.
// Otherwise the subject is the whole test x == y, and the value stays "true".
func (r *guardRecorder) addEquality(g guard, e *ast.BinaryExpr) {
	x, y := e.X, e.Y
	if r.constantText(x) != "" {
		x, y = y, x // "sync" == mode must get the same subject as mode == "sync"
	}
	t := r.typeOf(x)
	if t == nil {
		return // the code does not type-check
	}
	if isError(t) {
		return // the errorTracker follows errors
	}
	if e.Op == token.NEQ {
		g.equal = !g.equal
	}
	if value := r.constantText(y); value != "" {
		g.subject = ast.Unparen(x)
		g.value = value
	} else {
		g.subject = &ast.BinaryExpr{X: x, Op: token.EQL, Y: y}
	}
	r.guards = append(r.guards, g)
}

// constantText returns the text of a constant or of nil, and otherwise "".
func (r *guardRecorder) constantText(e ast.Expr) string {
	if c := r.constantOf(e); c != nil {
		return c.ExactString()
	}
	if r.isNil(e) {
		return "nil"
	}
	return ""
}

// writeNotes gives each site its guards. Guards on the same value get the same subject number.
func (r *guardRecorder) writeNotes() {
	guards := r.repeatedGuards()
	if len(guards) == 0 {
		return
	}
	mutations := mutationsIn(r.source, r.decl)
	numbers := map[string]int{}
	for _, g := range guards {
		version, isFixed := r.versionOf(g, mutations)
		if _, ok := numbers[version]; !ok {
			numbers[version] = len(numbers)
		}
		line := note.Guard{Subject: numbers[version], Value: g.value, Equal: g.equal, Fixed: isFixed}.Line()
		for i := g.from; i < g.to; i++ {
			site := r.body.site(i)
			site.setNote(note.Guards, site.Notes[note.Guards]+line)
		}
	}
}

// repeatedGuards returns the guards whose subject is tested in several places, sorted by subject.
// A single test needs no notes, because the arms of its branch already show which sites exclude each other.
func (r *guardRecorder) repeatedGuards() []guard {
	bySubject := map[string][]guard{}
	for _, g := range r.guards {
		subject := types.ExprString(g.subject)
		bySubject[subject] = append(bySubject[subject], g)
	}
	var repeated []guard
	for _, subject := range slices.Sorted(maps.Keys(bySubject)) {
		guards := bySubject[subject]
		isElsewhere := func(g guard) bool { return g.subject.Pos() != guards[0].subject.Pos() }
		isWithinLimit := len(guards) <= maxGuards
		isRepeated := slices.ContainsFunc(guards, isElsewhere) // the two arms of one if share a position
		if isWithinLimit && isRepeated {
			repeated = append(repeated, guards...)
		}
	}
	return repeated
}
