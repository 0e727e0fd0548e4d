package effects

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/internal/note"
)

// A guard says that an expression has, or has not, a constant value at a range of sites.
type guard struct {
	subject  ast.Expr
	value    string
	equal    bool
	inLoop   bool
	from, to int
}

// guarded walks code that runs only if a condition has an outcome.
func (w *walker) guarded(cond ast.Expr, holds bool, walk func()) {
	from := len(w.fn.Sites)
	if walk(); from < len(w.fn.Sites) {
		w.addGuards(cond, holds, from)
		w.notePanicPath(cond, holds, from)
	}
}

// addGuards records what follows from the outcome of a condition, for the sites since an index.
func (w *walker) addGuards(cond ast.Expr, holds bool, from int) {
	g := guard{ast.Unparen(cond), "true", holds, w.loops > 0, from, len(w.fn.Sites)}
	switch e := g.subject.(type) {
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			w.addGuards(e.X, !holds, from)
			return
		}
	case *ast.BinaryExpr:
		x, y := e.X, e.Y
		switch e.Op {
		case token.LAND, token.LOR:
			if holds == (e.Op == token.LAND) {
				w.addGuards(x, holds, from)
				w.addGuards(y, holds, from)
			}
		case token.EQL, token.NEQ:
			if w.literalValue(x) != "" {
				x, y = y, x
			}
			if t := w.info().TypeOf(x); t == nil || isError(t) { // errors are followed by their sites
				return
			}
			g.subject, g.equal = &ast.BinaryExpr{X: x, Op: token.EQL, Y: y}, holds == (e.Op == token.EQL)
			if value := w.literalValue(y); value != "" {
				g.subject, g.value = ast.Unparen(x), value
			}
		case token.LSS, token.GEQ:
			g.subject, g.equal = &ast.BinaryExpr{X: x, Op: token.LSS, Y: y}, holds == (e.Op == token.LSS)
		case token.GTR, token.LEQ:
			g.subject, g.equal = &ast.BinaryExpr{X: y, Op: token.LSS, Y: x}, holds == (e.Op == token.GTR)
		}
	}
	w.guards = append(w.guards, g)
}

// literalValue returns the value of a constant or of nil, and otherwise "".
func (w *walker) literalValue(e ast.Expr) string {
	if value := w.info().Types[e].Value; value != nil {
		return value.ExactString()
	} else if w.isNil(e) {
		return "nil"
	}
	return ""
}

// leaves reports whether a block ends with a statement that skips the rest of the block around it.
func leaves(b *ast.BlockStmt) bool {
	if len(b.List) == 0 {
		return false
	}
	switch last := b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return last.Tok == token.CONTINUE || last.Tok == token.BREAK
	}
	return false
}

// noteGuards gives each site the guards whose subject the function tests more than once.
func (w *walker) noteGuards() {
	byText := map[string][]guard{}
	for _, g := range w.guards {
		text := types.ExprString(g.subject)
		byText[text] = append(byText[text], g)
	}
	var subjects []string
	for _, text := range slices.Sorted(maps.Keys(byText)) {
		guards := byText[text]
		if len(guards) > maxGuards || !slices.ContainsFunc(guards, func(g guard) bool { return g.subject.Pos() != guards[0].subject.Pos() }) {
			continue
		}
		for _, g := range guards {
			version, fixed := w.version(g)
			if !slices.Contains(subjects, text+version) {
				subjects = append(subjects, text+version)
			}
			line := note.Guard{Subject: slices.Index(subjects, text+version), Value: g.value, Equal: g.equal, Fixed: fixed}.Line()
			for i := g.from; i < g.to; i++ {
				s := &w.fn.Sites[i]
				notes := map[string]string{} // the catalogue shares its maps
				maps.Copy(notes, s.Notes)
				notes[note.Guards] += line
				s.Notes = notes
			}
		}
	}
}

// maxGuards bounds the tests of one expression that are compared.
const maxGuards = 32

// version tells a guard's subject from one with the same text: by its variables, and by the assignments before
// it. The subject is fixed if only such an assignment can change it.
func (w *walker) version(g guard) (version string, fixed bool) {
	fixed = w.declaration != nil
	var operands []string
	for n := range ast.Preorder(g.subject) {
		switch n := n.(type) {
		case *ast.Ident:
			if v, ok := w.object(n).(*types.Var); ok && !v.IsField() {
				version, operands = fmt.Sprint(version, " ", v.Pos()), append(operands, n.Name)
				fixed = fixed && v.Kind() != types.PackageVar && (!g.inLoop || v.Kind() == types.ParamVar)
			}
		case *ast.SelectorExpr, *ast.IndexExpr, *ast.StarExpr, *ast.CallExpr:
			if e := n.(ast.Expr); w.literalValue(e) == "" {
				operands, fixed = append(operands, types.ExprString(e)), false
			}
		case *ast.UnaryExpr:
			fixed = fixed && n.Op != token.ARROW
		}
	}
	for _, c := range w.changes() {
		if slices.Contains(operands, c.target) {
			if fixed = fixed && !c.anyTime && !g.inLoop; c.end <= g.subject.Pos() && !c.anyTime {
				version += "'"
			}
		}
	}
	return version, fixed
}

// A change is a statement that may assign to an expression.
type change struct {
	target  string
	end     token.Pos
	anyTime bool // through a pointer, or in a function literal
}

// changes returns those of the declaration that is walked.
func (w *walker) changes() []change {
	if w.changed != nil || w.declaration == nil {
		return w.changed
	}
	w.changed = []change{}
	ast.PreorderStack(w.declaration, nil, func(n ast.Node, stack []ast.Node) bool {
		var targets []ast.Expr
		anyTime := false
		switch n := n.(type) {
		case *ast.AssignStmt:
			targets = n.Lhs
		case *ast.IncDecStmt:
			targets = []ast.Expr{n.X}
		case *ast.RangeStmt:
			targets, anyTime = []ast.Expr{n.Key, n.Value}, true
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				targets, anyTime = []ast.Expr{n.X}, true
			}
		case *ast.SelectorExpr: // a method with a pointer receiver takes the address
			if sel := w.info().Selections[n]; sel != nil && sel.Kind() == types.MethodVal && isPointer(recvType(sel.Obj().(*types.Func).Signature())) && !isPointer(sel.Recv()) {
				targets, anyTime = []ast.Expr{n.X}, true
			}
		}
		for _, target := range targets {
			id, _ := target.(*ast.Ident)
			if target == nil || id != nil && w.info().Defs[id] != nil {
				continue
			}
			foreign := slices.ContainsFunc(stack, func(around ast.Node) bool { // the literal does not declare the variable
				_, isLiteral := around.(*ast.FuncLit)
				return isLiteral && (id == nil || w.object(id) == nil || w.object(id).Pos() < around.Pos())
			})
			w.changed = append(w.changed, change{types.ExprString(ast.Unparen(target)), n.End(), anyTime || foreign})
		}
		return true
	})
	return w.changed
}

func isPointer(t types.Type) bool {
	_, ok := underlying(t).(*types.Pointer)
	return ok
}
