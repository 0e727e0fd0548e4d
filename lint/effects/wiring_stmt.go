package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// wireInitial returns the encoded initial value of a package variable that holds
// handlers or middleware, as a function without parameters.
func (w *wirer) wireInitial(spec *ast.ValueSpec) []byte {
	t := w.typeOf(spec.Values[0])
	if len(spec.Names) > 1 || !carries(t) || !w.shapes.isWired(t, 2) && !w.shapes.isWired(elem(t), 2) {
		return nil
	}
	return node(wiring.Literal, w.fn.Key, node(wiring.Return, "", w.value(spec.Values[0]))).Encode()
}

// maybe is a branch that runs the nodes or nothing; how says when.
func maybe(how string, nodes ...wiring.Node) wiring.Node {
	return node(wiring.Branch, how, wiring.Node{}, node(wiring.Block, "", nodes...), node(wiring.Block, ""))
}

func (w *wirer) statements(list ...ast.Stmt) wiring.Node {
	block := node(wiring.Block, "")
	for _, s := range list {
		if s != nil {
			block.Kids = append(block.Kids, w.statement(s))
		}
	}
	return block
}

func (w *wirer) statement(s ast.Stmt) wiring.Node {
	switch s := s.(type) {
	case *ast.BlockStmt:
		return w.statements(s.List...)
	case *ast.LabeledStmt:
		return w.statement(s.Stmt)
	case *ast.ExprStmt:
		return w.value(s.X)
	case *ast.GoStmt:
		return maybe(wiring.Go, w.value(s.Call))
	case *ast.DeferStmt:
		return maybe(wiring.Deferred, w.value(s.Call))
	case *ast.AssignStmt:
		if s.Tok != token.ASSIGN && s.Tok != token.DEFINE {
			return w.assignment(s.Lhs, []wiring.Node{w.opaque(s)})
		}
		return w.assignment(s.Lhs, w.values(s.Rhs...))
	case *ast.IncDecStmt:
		return w.assignment([]ast.Expr{s.X}, []wiring.Node{w.opaque(s)})
	case *ast.DeclStmt:
		return w.declaration(s.Decl.(*ast.GenDecl))
	case *ast.ReturnStmt:
		return w.exit(s)
	case *ast.IfStmt:
		yes, no := w.errors.condition(s.Cond)
		return node(wiring.Block, "", w.statements(s.Init),
			node(wiring.Branch, "", w.value(s.Cond), w.arm(yes.failed || w.testsError(s.Cond), s.Body), w.arm(no.failed, s.Else)))
	case *ast.SwitchStmt:
		return node(wiring.Block, "", w.statements(s.Init), node(wiring.Define, w.place(s.Body), w.optionalValue(s.Tag)), w.cases(s.Tag, s.Body))
	case *ast.TypeSwitchStmt:
		return node(wiring.Block, "", w.statements(s.Init), w.guard(s), w.cases(nil, s.Body))
	case *ast.SelectStmt:
		return w.cases(nil, s.Body)
	case *ast.ForStmt:
		if list, index := countsDown(s); list != nil {
			return w.each(list, index, nil, s.Body)
		}
		return node(wiring.Block, "", w.statements(s.Init), node(wiring.Loop, "", w.optionalValue(s.Cond), w.statements(s.Body, s.Post)))
	case *ast.RangeStmt:
		if call, ok := s.X.(*ast.CallExpr); ok && len(call.Args) == 1 && w.value(call.Fun).Name == "slices.Backward" {
			return w.each(call.Args[0], s.Key, s.Value, s.Body)
		}
		return w.each(s.X, s.Key, s.Value, s.Body)
	}
	return w.opaque(s)
}

// guard defines the variable of a type switch. Each clause has an object of its own for it, at the same position.
func (w *wirer) guard(s *ast.TypeSwitchStmt) wiring.Node {
	if assign, ok := s.Assign.(*ast.AssignStmt); ok {
		return node(wiring.Define, w.variable(types.NewVar(assign.Lhs[0].Pos(), nil, "", nil)), w.value(assign.Rhs[0]))
	}
	return w.opaque(s.Assign)
}

// arm returns the statements of an arm, which may be taken only after an error.
func (w *wirer) arm(failed bool, list ...ast.Stmt) wiring.Node {
	defer func(outer bool) { w.failed = outer }(w.failed)
	w.failed = failed
	return w.statements(list...)
}

// testsError reports whether a condition is `x != nil` for an error x.
func (w *wirer) testsError(condition ast.Expr) bool {
	e, ok := condition.(*ast.BinaryExpr)
	return ok && e.Op == token.NEQ && w.isNil(e.Y) && isError(w.typeOf(e.X))
}

func (w *wirer) optionalValue(e ast.Expr) wiring.Node {
	if e == nil {
		return wiring.Node{}
	}
	return w.value(e)
}

// spread fills up the values of a call with several results. Only the first result is followed.
func spread(values []wiring.Node, n int) []wiring.Node {
	for len(values) < n {
		values = append(values, node(wiring.Result, ""))
	}
	return values
}

func (w *wirer) assignment(targets []ast.Expr, values []wiring.Node) wiring.Node {
	block, assign := node(wiring.Block, ""), node(wiring.Assign, "")
	for _, target := range targets {
		if id, ok := target.(*ast.Ident); ok && w.info().Defs[id] != nil {
			block.Kids = append(block.Kids, node(wiring.Define, w.variable(w.info().Defs[id]), node(wiring.Nil, "")))
		}
		to := w.value(target)
		if _, ok := ast.Unparen(target).(*ast.StarExpr); ok {
			to = node(wiring.Opaque, "", to)
		}
		assign.Kids = append(assign.Kids, to)
	}
	assign.Kids = append(assign.Kids, spread(values, len(targets))...)
	block.Kids = append(block.Kids, assign)
	return block
}

func (w *wirer) declaration(decl *ast.GenDecl) wiring.Node {
	block := node(wiring.Block, "")
	for _, spec := range decl.Specs {
		if spec, ok := spec.(*ast.ValueSpec); ok && decl.Tok == token.VAR {
			var targets []ast.Expr
			values := w.values(spec.Values...)
			for _, name := range spec.Names {
				if targets = append(targets, name); len(spec.Values) == 0 {
					values = append(values, w.zero(w.typeOf(name)))
				}
			}
			block.Kids = append(block.Kids, w.assignment(targets, values))
		}
	}
	return block
}

// exit takes the `return nil, err` of a constructor for the end of the setup.
func (w *wirer) exit(s *ast.ReturnStmt) wiring.Node {
	values := w.values(s.Results...)
	for i := 0; len(s.Results) == 0 && i < w.results.Len(); i++ {
		values = append(values, node(wiring.Var, w.variable(w.results.At(i))))
	}
	n := node(wiring.Return, "", spread(values, w.results.Len())...)
	if last := w.results.Len() - 1; last >= 0 && isError(w.results.At(last).Type()) &&
		(n.Kids[last].Op == wiring.Error || w.failed && n.Kids[last].Op != wiring.Nil && (last == 0 || n.Kids[0].Op != wiring.Call)) {
		n.Name = wiring.Failed
	}
	if last := len(values) - 1; last > 0 && last < w.results.Len() && isError(w.results.At(last).Type()) &&
		values[0].Op == wiring.Nil && values[last].Op != wiring.Nil && w.shapes.isWired(w.results.At(0).Type(), 2) && !isRequest(w.results.At(0).Type()) {
		n.Op = wiring.Stop
	}
	return n
}

// cases returns a switch or a select as a chain of branches. The variable of a tag is named like the body.
func (w *wirer) cases(tag ast.Expr, body *ast.BlockStmt) wiring.Node {
	arm := func(clause ast.Stmt, list ...ast.Stmt) wiring.Node {
		n := w.statements(list...)
		if jumps(clause) {
			n.Op = wiring.Jumps
		}
		return n
	}
	chain, falls := node(wiring.Block, ""), false
	for _, clause := range body.List {
		if c, ok := clause.(*ast.CaseClause); ok {
			falls = falls || slices.ContainsFunc(c.Body, func(s ast.Stmt) bool { b, ok := s.(*ast.BranchStmt); return ok && b.Tok == token.FALLTHROUGH })
			if c.List == nil {
				chain = arm(c, c.Body...)
			}
		}
	}
	for _, clause := range slices.Backward(body.List) {
		switch c := clause.(type) {
		case *ast.CommClause:
			chain = node(wiring.Branch, "", wiring.Node{}, node(wiring.Jumps, "", w.statements(c.Comm), w.statements(c.Body...)), node(wiring.Block, "", chain))
		case *ast.CaseClause:
			if c.List == nil {
				continue
			}
			condition := w.matches(tag, w.place(body), c.List)
			if falls { // the conditions do not tell which arms run
				condition = node(wiring.Jumps, "", condition)
			}
			chain = node(wiring.Branch, "", condition, arm(c, c.Body...), chain)
		}
	}
	return chain
}

// jumps reports whether a statement has a break, a continue or a fallthrough, or changes a counter.
func jumps(s ast.Stmt) (found bool) {
	ast.Inspect(s, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.BranchStmt, *ast.IncDecStmt:
			found = true
		}
		return !found
	})
	return found
}

// countsDown returns x and i of `for i := len(x) - 1; i >= 0; i--`.
func countsDown(s *ast.ForStmt) (list, index ast.Expr) {
	init, _ := s.Init.(*ast.AssignStmt)
	post, _ := s.Post.(*ast.IncDecStmt)
	if init == nil || post == nil || s.Cond == nil || post.Tok != token.DEC {
		return nil, nil
	}
	i := types.ExprString(init.Lhs[0])
	if last, ok := init.Rhs[0].(*ast.BinaryExpr); ok && types.ExprString(s.Cond) == i+" >= 0" && types.ExprString(post.X) == i {
		if length, ok := last.X.(*ast.CallExpr); ok && len(length.Args) == 1 && types.ExprString(last) == "len("+types.ExprString(length.Args[0])+") - 1" {
			return length.Args[0], init.Lhs[0]
		}
	}
	return nil, nil
}

// each returns a loop over the elements of a list. The index and the item may be nil.
func (w *wirer) each(list, index, item ast.Expr, body *ast.BlockStmt) wiring.Node {
	name, turn := w.place(body), node(wiring.Block, "")
	if index != nil {
		element := types.ExprString(&ast.IndexExpr{X: list, Index: index})
		w.elements[element] = name
		defer delete(w.elements, element)
		turn.Kids = append(turn.Kids, w.assignment([]ast.Expr{index}, []wiring.Node{{}}))
	}
	if item != nil {
		turn.Kids = append(turn.Kids, w.assignment([]ast.Expr{item}, []wiring.Node{node(wiring.Var, name)}))
	}
	if turn.Kids = append(turn.Kids, w.statement(body)); jumps(body) {
		turn = node(wiring.Loop, "", turn)
	}
	return node(wiring.Each, name, w.value(list), turn)
}
