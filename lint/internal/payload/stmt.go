package payload

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// A walker follows one declaration in the order of its text. After a branch or a loop,
// what that assigns is unknown.
type walker struct {
	*summarizer
	name    string // of the declaration
	key     string // of the function or literal
	results *types.Tuple
	values  map[types.Object]int // of variables and type parameters
	guards  []guard
	filling map[types.Object]draft // the envelopes that this block fills
	uses    map[types.Object]int   // how often a variable was used as a whole
}

// A draft is an index in Envelopes, and the uses of its variable at that time. The index
// is negative for the result of a call.
type draft struct{ index, uses int }

func (w *walker) site(n ast.Node, term int) site {
	return site{Position: w.position(n.Pos()), Function: w.name, Term: term, Guards: slices.Clip(w.guards)}
}

func (w *walker) function(key string, sig *types.Signature, body *ast.BlockStmt) {
	inner := w.branch(nil)
	inner.key, inner.results = key, sig.Results()
	for i := range sig.Params().Len() {
		inner.values[sig.Params().At(i)] = w.add(opParam, key, i)
	}
	inner.stmt(body)
}

// branch returns the walker of code that runs under further guards.
func (w *walker) branch(guards []guard) *walker {
	inner := *w
	inner.values, inner.guards, inner.filling = maps.Clone(w.values), slices.Concat(w.guards, guards), map[types.Object]draft{}
	return &inner
}

func (w *walker) stmt(n ast.Node) {
	switch n := n.(type) {
	case nil:
	case ast.Expr:
		w.use(n, lost)
	case *ast.AssignStmt:
		if w.assign(n.Lhs, n.Rhs); n.Tok != token.ASSIGN && n.Tok != token.DEFINE {
			w.forget(n)
		}
	case *ast.IncDecStmt:
		w.forget(n)
	case *ast.ValueSpec:
		var names []ast.Expr
		for _, name := range n.Names {
			names = append(names, name)
		}
		w.assign(names, n.Values)
	case *ast.TypeSpec, *ast.ImportSpec:
	case *ast.ReturnStmt:
		w.returns(n)
	case *ast.IfStmt:
		w.stmt(n.Init)
		w.expr(n.Cond)
		otherwise := w.implied(n.Cond, false)
		w.branch(w.implied(n.Cond, true)).stmt(n.Body)
		w.branch(otherwise).stmt(n.Else)
		w.forget(n.Body)
		if w.forget(n.Else); leaves(n.Body) {
			w.guards = slices.Concat(w.guards, otherwise)
		}
	case *ast.SwitchStmt:
		w.cases(n)
	case *ast.RangeStmt:
		w.forget(n)
		loop := w.branch(nil)
		if variable, field := w.place(n.Value); variable != nil && field == "" && isEnvelopes(w.Info.TypeOf(n.X)) {
			loop.set(variable, "", w.read(n.X, itemField+variable.Name(), w.expr(n.X)))
			loop.stmt(n.Body)
		} else {
			loop.children(n)
		}
	case *ast.ForStmt, *ast.CaseClause, *ast.CommClause:
		w.forget(n)
		w.branch(nil).children(n)
	case *ast.LabeledStmt: // goto may come here from anywhere
		w.guards = nil
		w.stmt(n.Stmt)
	default:
		w.children(n)
	}
}

func (w *walker) children(parent ast.Node) {
	ast.Inspect(parent, func(n ast.Node) bool {
		if n != parent {
			w.stmt(n)
		}
		return n == parent
	})
}

func (w *walker) returns(n *ast.ReturnStmt) {
	if w.results.Len() == 0 {
		return
	}
	first := w.values[w.results.At(0)]
	for i, result := range slices.Backward(n.Results) {
		first = w.to(w.results.At(min(i, w.results.Len()-1)).Type(), result)
	}
	w.out.Returns[w.key] = append(w.out.Returns[w.key], first)
}

func (w *walker) cases(n *ast.SwitchStmt) {
	w.stmt(n.Init)
	w.stmt(n.Tag)
	falls := false
	for _, clause := range n.Body.List {
		clause := clause.(*ast.CaseClause)
		var guards []guard
		for i, c := range clause.List {
			if n.Tag != nil {
				c = &ast.BinaryExpr{X: n.Tag, Op: token.EQL, Y: c}
			}
			if implied := w.implied(c, true); i == 0 {
				guards = implied
			} else {
				guards = w.either(guards, implied)
			}
		}
		if falls {
			guards = nil
			w.forget(n.Body)
		}
		w.branch(guards).children(clause)
		falls = slices.ContainsFunc(clause.Body, func(s ast.Stmt) bool { b, ok := s.(*ast.BranchStmt); return ok && b.Tok == token.FALLTHROUGH })
	}
	w.forget(n.Body)
}

// leaves reports whether a block never reaches its end.
func leaves(b *ast.BlockStmt) bool {
	if len(b.List) == 0 {
		return false
	}
	switch b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	}
	return false
}

// implied returns the guards that hold if a condition has an outcome.
func (w *walker) implied(condition ast.Expr, outcome bool) []guard {
	switch c := ast.Unparen(condition).(type) {
	case *ast.UnaryExpr:
		if c.Op == token.NOT {
			return w.implied(c.X, !outcome)
		}
	case *ast.BinaryExpr:
		switch {
		case c.Op == token.LAND && outcome, c.Op == token.LOR && !outcome:
			return slices.Concat(w.implied(c.X, outcome), w.implied(c.Y, outcome))
		case c.Op == token.LAND, c.Op == token.LOR:
			return w.either(w.implied(c.X, outcome), w.implied(c.Y, outcome))
		case c.Op == token.EQL && outcome, c.Op == token.NEQ && !outcome:
			for _, pair := range [][2]ast.Expr{{c.X, c.Y}, {c.Y, c.X}} {
				if v := w.Info.Types[pair[1]].Value; v != nil && v.Kind() == constant.String {
					return []guard{{w.use(pair[0], spent), []string{constant.StringVal(v)}}}
				}
			}
		}
	}
	return nil
}

// either returns the guards that hold if one of two lists does.
func (w *walker) either(a, b []guard) (out []guard) {
	for _, x := range a {
		for _, y := range b {
			s, t := w.out.Terms[x.Term], w.out.Terms[y.Term]
			if x.Term == y.Term || s.Op == opField && t.Op == opField && s.Text == t.Text && s.Args[0] == t.Args[0] {
				out = append(out, guard{x.Term, slices.Concat(x.Values, y.Values)})
			}
		}
	}
	return out
}

func (w *walker) assign(left, right []ast.Expr) {
	values := make([]int, len(left))
	for i := range left {
		if len(right) == 0 {
			values[i] = zero
		} else if i < len(right) {
			values[i] = w.to(w.Info.TypeOf(left[i]), right[i])
		}
	}
	for i, target := range left {
		variable, field := w.place(target)
		if _, ok := ast.Unparen(target).(*ast.Ident); ok && values[i] == unknown {
			values[i] = w.add(opUnknown, "", 0)
		}
		holder := w.set(variable, field, values[i])
		if field == bodyField {
			w.meets(target, use{Term: values[i], Fate: spent})
		} else if variable == nil || globalKey(variable) != "" || field != "" && !w.isLiteral(holder) {
			w.meets(target, use{Term: values[i], Fate: lost})
		}
		switch field {
		case "":
			delete(w.filling, variable)
			if last := len(w.out.Envelopes) - 1; last >= 0 && w.filling != nil && variable != nil && w.out.Envelopes[last].Term == holder {
				w.filling[variable] = draft{last, w.uses[variable]}
			} else if w.filling != nil && variable != nil && w.out.Terms[holder].Op == opCall {
				w.filling[variable] = draft{-1, w.uses[variable]}
			}
		case bodyField:
			w.built(target, holder)
		case typeField, versionField, payloadField:
			w.fill(target, variable, holder)
			w.out.Restamps = w.out.Restamps || field == versionField && !w.isLiteral(holder)
		}
	}
}

// fill notes an assignment to a field of an envelope. It replaces the earlier state that the same
// block made, unless that state has a payload and was used.
func (w *walker) fill(at ast.Node, variable types.Object, envelope int) {
	if d, ok := w.filling[variable]; ok && d.index < 0 {
		if d.uses == w.uses[variable] {
			w.out.Overrides = append(w.out.Overrides, envelope)
		}
	} else if ok && (d.uses == w.uses[variable] || !w.sets(w.out.Envelopes[d.index].Term, payloadField)) {
		w.out.Envelopes[d.index].Term, w.filling[variable] = envelope, draft{d.index, w.uses[variable]}
		return
	}
	if variable != nil && w.filling != nil {
		w.filling[variable] = draft{len(w.out.Envelopes), w.uses[variable]}
	}
	w.out.Envelopes = append(w.out.Envelopes, w.site(at, envelope))
}

// sets reports whether a term gives a field a value.
func (w *walker) sets(i int, field string) bool {
	t := w.out.Terms[i]
	return t.Op == opWith && (t.Text == field || w.sets(t.Args[0], field))
}

func (w *walker) isLiteral(i int) bool {
	for w.out.Terms[i].Op == opWith {
		i = w.out.Terms[i].Args[0]
	}
	return i == zero
}

// place returns the variable that an assignment changes, and the field if it changes only that.
// Where the change lies deeper, the field is the last one, and the variable nil.
func (w *walker) place(target ast.Expr) (variable types.Object, field string) {
	switch t := ast.Unparen(target).(type) {
	case *ast.Ident:
		return w.Info.ObjectOf(t), ""
	case *ast.SelectorExpr:
		s := w.Info.Selections[t]
		if s == nil {
			return w.Info.Uses[t.Sel], ""
		}
		if holder, outer := w.place(t.X); outer == "" {
			variable = holder
		}
		return variable, w.fieldName(s.Obj())
	}
	return nil, ""
}

// set returns the variable's new value.
func (w *walker) set(variable types.Object, field string, value int) int {
	if field != "" {
		value = w.add(opWith, field, 0, w.variable(variable), value)
	}
	if key := globalKey(variable); key != "" {
		w.out.Returns[key] = append(w.out.Returns[key], value)
	} else if variable != nil {
		w.values[variable] = value
	}
	return value
}

// forget makes unknown what a statement assigns or takes the address of.
func (w *walker) forget(statement ast.Node) {
	if statement == nil {
		return
	}
	for n := range ast.Preorder(statement) {
		var targets []ast.Expr
		switch n := n.(type) {
		case *ast.AssignStmt:
			targets = n.Lhs
		case *ast.RangeStmt:
			targets = []ast.Expr{n.Key, n.Value}
		case *ast.IncDecStmt:
			targets = []ast.Expr{n.X}
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				targets = []ast.Expr{n.X}
			}
		}
		for _, target := range targets {
			if variable, field := w.place(target); variable != nil && globalKey(variable) == "" {
				if field == "" && isBytes(variable.Type()) {
					w.meets(target, use{Term: w.values[variable], Fate: lost})
				}
				w.set(variable, field, w.add(opUnknown, "", 0))
			}
		}
	}
}
