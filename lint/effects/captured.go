package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// An access is one use of a local variable, or of one of its fields.
type access struct {
	variable types.Object
	path     string    // such as "order.ID"
	at       token.Pos // where the access takes effect
	block    ast.Node  // the innermost one around the access
	reads    bool
	writes   bool
	lends    bool // gives the address to code that may write
	passes   bool // gives a pointer variable to a function
}

func (a access) covers(b access) bool {
	return a.variable == b.variable && strings.HasPrefix(b.path+".", a.path+".")
}

func encloses(n ast.Node, at token.Pos) bool { return n.Pos() <= at && at <= n.End() }

// noteCaptured notes an outer variable that the function literal of a step writes, and that is read after the step.
func (w *walker) noteCaptured(site *Site, call *ast.CallExpr) {
	if site.Notes[note.Role] != note.RoleTx || len(site.Args) == 0 || w.declaration == nil {
		return
	}
	step := w.literalOf(site.Args[len(site.Args)-1])
	if step == nil {
		return
	}
	site.Notes = maps.Clone(site.Notes) // the catalogue shares its maps
	all := w.accesses()
	for i, a := range all {
		isCaptured := encloses(step, a.at) && !encloses(step, a.variable.Pos())
		switch {
		case !isCaptured || !isReadAfter(call.End(), a, all):
		case a.writes, a.lends && w.isUnset(a.variable, all[:i]):
			site.Notes[note.WritesOuter] = a.path
			return
		case (a.lends || a.passes) && w.readsOmittedField(call.End(), a, all):
			site.Notes[note.WritesOuter] = a.path
			return
		case w.isFreshID(a.variable):
			site.Notes[note.FreshOuter] = a.variable.Name()
		case a.lends:
			site.Notes[note.LendsOuter] = a.path
		}
	}
}

func (w *walker) literalOf(v Value) *ast.FuncLit {
	for literal, key := range w.summarizer.literals {
		if v.Kind == FuncRef && key == v.Text {
			return literal
		}
	}
	return nil
}

// isReadAfter reports whether code after a position reads what was written, before an assignment replaces it.
func isReadAfter(start token.Pos, written access, all []access) bool {
	for _, read := range all {
		overlaps := read.covers(written) || written.covers(read)
		replaces := func(a access) bool {
			precedes := start <= a.at && a.at < read.at && encloses(a.block, read.at)
			return precedes && !a.reads && (a.covers(written) || a.covers(read))
		}
		if read.reads && read.at > start && overlaps && !slices.ContainsFunc(all, replaces) {
			return true
		}
	}
	return false
}

// isUnset reports whether a variable is declared without a value, and has no earlier access.
func (w *walker) isUnset(variable types.Object, earlier []access) bool {
	for n := range ast.Preorder(w.declaration) {
		if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Values) == 0 && encloses(spec, variable.Pos()) {
			return !slices.ContainsFunc(earlier, func(a access) bool { return a.variable == variable })
		}
	}
	return false
}

// accesses returns those of the declaration that is walked. Its receiver is left out.
func (w *walker) accesses() (all []access) {
	ast.PreorderStack(w.declaration, nil, func(n ast.Node, stack []ast.Node) bool {
		id, _ := n.(*ast.Ident)
		v, ok := w.info().Uses[id].(*types.Var)
		if ok && !v.IsField() && w.declaration.Name.Pos() < v.Pos() && v.Pos() < w.declaration.End() {
			all = append(all, w.accessAt(id, stack))
		}
		return true
	})
	return all
}

func (w *walker) accessAt(id *ast.Ident, stack []ast.Node) access {
	a := access{variable: w.info().Uses[id], path: id.Name, at: id.Pos(), block: w.declaration, reads: true}
	for _, n := range stack {
		switch n.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
			a.block = n
		}
	}
	operand, isElement := ast.Expr(id), false
	for i, parent := range slices.Backward(stack) {
		switch parent := parent.(type) {
		case *ast.ParenExpr, *ast.StarExpr:
		case *ast.SelectorExpr:
			if _, isField := w.info().Uses[parent.Sel].(*types.Var); isField && !isElement {
				a.path += "." + parent.Sel.Name
			}
		case *ast.IndexExpr:
			if parent.X != operand {
				return a
			}
			isElement = true
		default:
			w.classifyAccess(&a, operand, parent, stack[max(i-1, 0)])
			a.reads = a.reads || isElement // the other elements stay
			return a
		}
		operand = parent.(ast.Expr)
	}
	return a
}

func (w *walker) classifyAccess(a *access, operand ast.Expr, parent, grandparent ast.Node) {
	switch parent := parent.(type) {
	case *ast.AssignStmt:
		if slices.Contains(parent.Lhs, operand) {
			a.writes, a.at = true, parent.End()
			a.reads = parent.Tok != token.ASSIGN && parent.Tok != token.DEFINE
		}
	case *ast.CallExpr:
		_, isPointer := a.variable.Type().(*types.Pointer)
		a.passes = isPointer && a.path == a.variable.Name()
	case *ast.IncDecStmt:
		a.writes = true
	case *ast.UnaryExpr:
		a.lends = parent.Op == token.AND
		if a.lends && w.fillsArguments(grandparent) {
			a.writes, a.reads = true, false
		}
	}
}

func (w *walker) fillsArguments(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok || w.callee(call) == nil {
		return false
	}
	return slices.Contains([]string{"Scan", "StructScan", "GetContext", "SelectContext", "Decode", "Unmarshal"}, w.callee(call).Name())
}
