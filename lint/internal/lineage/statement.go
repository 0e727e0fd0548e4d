package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
)

// A Source is what the builder needs to know of a package.
type Source struct {
	Fset     *token.FileSet
	Info     *types.Info
	Own      func(importPath string) bool
	Literals map[*ast.FuncLit]string // keys of the function literals
	Lookup   func(*ast.CallExpr) catalog.Entry
	Counts   func(loop ast.Stmt) bool // whether a loop counts turns instead of taking items
	Types    Types                    // nil if no events are looked for

	holds map[types.Type]string
}

// variables maps each variable to its current node. It is nil in unreachable code.
type variables map[types.Object]int

type builder struct {
	*Source
	key        string // of the declaration
	graph      Graph
	vars       variables
	aliases    map[types.Object]ast.Expr // what a pointer, map or encoder refers to
	elements   map[types.Object]ast.Expr // the collection that a pointer or map is an element of
	sources    map[types.Object]ast.Expr // what a pointer or map was declared with
	receiver   types.Object
	fn         *function
	jumps      []variables // at the break and continue statements of the innermost loop or switch
	jumping    []int       // the Choice nodes of the innermost loop with an arm that jumps
	depth      int
	blocks     []int                       // the Block and Loop nodes that have not ended
	escape     escape                      // of the innermost block so far
	guard      int                         // the innermost Guard that holds
	equalities map[*ast.BinaryExpr][]guard // what holds if the operands are equal
}

type function struct {
	sig       *types.Signature
	operands  []*types.Var
	results   [][]int
	exits     [][]int
	ends      []variables
	returns   int   // the return statements so far, without those of branches that handle an error
	returning []int // the Choice nodes with an arm that returns
	excused   bool  // the current branch handles an error or an empty value
	failed    bool  // the current branch handles an error
}

// Build returns the graph of a declaration with the given key.
func (s *Source) Build(key string, sig *types.Signature, body *ast.BlockStmt) Graph {
	b := s.builder(key)
	b.receiver = sig.Recv()
	b.function(key, sig, body)
	return b.graph
}

// BuildVariables returns the graph of the initial values of package variables.
func (s *Source) BuildVariables(key string, spec *ast.ValueSpec) Graph {
	b := s.builder(key)
	b.declare(spec)
	return b.graph
}

func (s *Source) builder(key string) *builder {
	if s.holds == nil {
		s.holds = map[types.Type]string{}
	}
	return &builder{
		Source: s, key: key, graph: make(Graph, 1, 64), vars: variables{}, equalities: map[*ast.BinaryExpr][]guard{},
		aliases: map[types.Object]ast.Expr{}, elements: map[types.Object]ast.Expr{}, sources: map[types.Object]ast.Expr{},
	}
}

func (b *builder) declare(spec *ast.ValueSpec) {
	var names []ast.Expr
	for _, name := range spec.Names {
		names = append(names, name)
	}
	b.assignAll(names, spec.Values, token.DEFINE)
}

func (b *builder) add(n Node) int {
	b.graph = append(b.graph, n)
	return len(b.graph) - 1
}

// function adds the parameters, the body and the results of a function. It returns the
// operands that the function changes.
func (b *builder) function(key string, sig *types.Signature, body *ast.BlockStmt) (changed []int) {
	outer, jumps, before := b.fn, b.jumps, maps.Clone(b.vars)
	f := &function{sig: sig, operands: slices.AppendSeq([]*types.Var{sig.Recv()}, sig.Params().Variables())}
	f.results, f.exits = make([][]int, sig.Results().Len()), make([][]int, len(f.operands))
	for i, v := range f.operands {
		if v == nil {
			continue
		}
		n := Node{Op: Param, Text: key, Index: i, Holds: b.holdsOf(v.Type())}
		if outer != nil && types.Identical(v.Type(), types.Typ[types.Int]) {
			n = Node{Op: Unknown, Text: "the counter " + v.Name()}
		}
		b.vars[v] = b.add(n)
	}
	for v := range sig.Results().Variables() {
		b.vars[v] = 0
	}
	b.fn, b.jumps = f, nil
	escape, open := b.escape, len(b.blocks)
	b.statements(body.List)
	b.leave()
	b.endBlocks(open)
	b.escape = escape
	for i, values := range f.results {
		b.add(Node{Op: Return, Text: key, Index: i, In: values})
	}
	for i, values := range f.exits {
		if slices.ContainsFunc(values, func(v int) bool { return b.graph[v].Op != Param }) && isReference(f.operands[i].Type()) {
			changed = append(changed, b.add(Node{Op: Exit, Text: key, Index: i, In: values}))
		}
	}
	b.endChoices(f.returning...)
	if b.vars = b.join(Default, f.ends...); b.vars == nil {
		b.vars = before
	}
	b.fn, b.jumps = outer, jumps
	return changed
}

// leave records the variables at a return.
func (b *builder) leave() {
	if b.vars != nil && !b.fn.excused {
		for i, v := range b.fn.operands {
			if v != nil {
				b.fn.exits[i] = append(b.fn.exits[i], b.vars[v])
			}
		}
		b.fn.ends = append(b.fn.ends, b.vars)
	}
	b.vars = nil
}

func (b *builder) statements(list []ast.Stmt) {
	start, guard := b.vars, b.guard
	for _, s := range list {
		if _, labeled := s.(*ast.LabeledStmt); labeled { // goto may come here from anywhere
			if b.guard = guard; b.vars == nil {
				b.vars = maps.Clone(start)
			}
		}
		b.statement(s)
	}
	b.guard = guard
}

func (b *builder) statement(s ast.Stmt) {
	if b.vars == nil {
		return
	}
	switch s := s.(type) {
	case *ast.BlockStmt:
		b.statements(s.List)
	case *ast.LabeledStmt:
		b.statement(s.Stmt)
	case *ast.ExprStmt:
		b.value(s.X)
	case *ast.GoStmt:
		b.value(s.Call)
	case *ast.DeferStmt:
		b.value(s.Call)
	case *ast.SendStmt:
		b.add(Node{Op: Store, In: []int{b.value(s.Value)}})
	case *ast.IncDecStmt:
		b.assign(s.X, b.add(Node{Op: Unknown, Text: "the counter " + types.ExprString(s.X)}))
	case *ast.AssignStmt:
		b.assignAll(s.Lhs, s.Rhs, s.Tok)
	case *ast.DeclStmt:
		for _, spec := range s.Decl.(*ast.GenDecl).Specs {
			if spec, ok := spec.(*ast.ValueSpec); ok {
				b.declare(spec)
			}
		}
	case *ast.ReturnStmt:
		b.returns(s)
	case *ast.BranchStmt:
		if s.Tok != token.FALLTHROUGH {
			b.jumps, b.vars, b.escape = append(b.jumps, b.vars), nil, max(b.escape, leavesTurn)
		}
		if s.Label != nil {
			b.escape = leavesFunction
		}
	case *ast.IfStmt:
		b.branch(s)
	case *ast.ForStmt:
		b.forLoop(s)
	case *ast.RangeStmt:
		b.rangeLoop(s)
	case *ast.SwitchStmt:
		b.statement(s.Init)
		b.cases(s.Body, s.Tag)
	case *ast.TypeSwitchStmt:
		b.statement(s.Init)
		switch guard := s.Assign.(type) {
		case *ast.AssignStmt:
			b.cases(s.Body, guard.Rhs[0])
		case *ast.ExprStmt:
			b.cases(s.Body, guard.X)
		}
	case *ast.SelectStmt:
		b.cases(s.Body, nil)
	}
}

func (b *builder) returns(s *ast.ReturnStmt) {
	b.fn.returns++
	values := b.values(s.Results, len(b.fn.results))
	for i := range b.fn.results {
		if len(s.Results) == 0 {
			values[i] = b.vars[b.fn.sig.Results().At(i)]
		}
		if values[i] != 0 || !b.fails(s) {
			values[i] = b.convert(values[i], b.typeOf(s.Results, i), b.fn.sig.Results().At(i).Type())
		}
		if values[i] != 0 || len(values) == 1 && !b.fn.excused { // a zero beside an error is not used
			b.fn.results[i] = append(b.fn.results[i], values[i])
		}
	}
	if !b.fails(s) {
		b.escape = leavesFunction
	}
	if last := len(s.Results) - 1; last >= 0 && b.isNewError(s.Results[last]) {
		b.vars = nil
	}
	b.leave()
}

// isNewError reports whether an expression is a package's error variable, or makes an error.
func (b *builder) isNewError(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok {
		e = call.Fun
	}
	obj := b.object(e)
	if obj == nil || obj.Pkg() == nil {
		return false
	}
	return obj.Pkg().Name() == "errors" || obj.Name() == "Errorf" || isGlobal(obj) && isError(obj.Type())
}

func (b *builder) branch(s *ast.IfStmt) {
	b.statement(s.Init)
	condition := b.value(s.Cond)
	if b.graph[condition].Text == Failure {
		defer func(before int) { b.fn.returns = before }(b.fn.returns)
	}
	_, end := b.choice(condition)
	defer end()
	tested, empty := b.emptiness(s.Cond)
	op, excused, failed, other := Either, b.fn.excused, b.fn.failed, maps.Clone(b.vars)
	if tested != nil && mentions(s.Body, tested) {
		op = Default
	}
	b.fn.excused = excused || tested != nil && empty != isError(b.Info.TypeOf(tested))
	b.fn.failed = failed || tested != nil && !empty && isError(b.Info.TypeOf(tested))
	b.guarded(b.implied(s.Cond, true), func() { b.statements(s.Body.List) })
	b.fn.excused, b.fn.failed = excused, failed
	b.vars, other = other, b.vars
	if s.Else != nil {
		b.guarded(b.implied(s.Cond, false), func() { b.statement(s.Else) })
	}
	if other == nil { // the body has left
		b.assume(b.implied(s.Cond, false))
	}
	b.vars = b.join(op, other, b.vars)
}

// emptiness returns x of a condition such as x == "", x != nil or len(x) > 0, and whether
// the condition holds for an empty x.
func (b *builder) emptiness(cond ast.Expr) (x ast.Expr, empty bool) {
	e, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	if !ok {
		return nil, false
	}
	if e.Op == token.LAND || e.Op == token.LOR {
		return b.emptiness(e.Y)
	}
	y := b.Info.Types[e.Y]
	if call, ok := e.X.(*ast.CallExpr); ok && b.object(call.Fun) == types.Universe.Lookup("len") && len(call.Args) == 1 && y.Value != nil && y.Value.String() == "0" {
		return call.Args[0], e.Op == token.EQL
	}
	if y.IsNil() || y.Value != nil && y.Value.String() == `""` {
		return e.X, e.Op == token.EQL
	}
	return nil, false
}

func mentions(body ast.Node, x ast.Expr) bool {
	if star, ok := x.(*ast.StarExpr); ok {
		x = star.X
	}
	name := lastName(x)
	for n := range ast.Preorder(body) {
		if id, ok := n.(*ast.Ident); ok && id.Name == name {
			return true
		}
	}
	return false
}

func (b *builder) forLoop(s *ast.ForStmt) {
	b.statement(s.Init)
	var bounds []int
	step, steps := s.Post.(*ast.IncDecStmt)
	cond, _ := s.Cond.(*ast.BinaryExpr)
	if steps && step.Tok == token.INC && cond != nil && (cond.Op == token.LSS || cond.Op == token.LEQ) && b.Counts(s) {
		bounds = []int{b.value(cond.Y), b.value(cond.X)}
	}
	choice, end := b.loopChoice(0)
	defer end()
	loop := b.within(Loop, func() {
		if b.Counts(s) {
			b.statement(s.Post)
		} else if steps { // an index stands for its item
			b.assign(step.X, b.add(Node{Op: Element, In: []int{b.value(s.Cond)}}))
		}
		b.loop(s.Body, func() {
			condition := b.value(s.Cond)
			b.graph[choice].With[0] = condition
		})
	})
	n := &b.graph[loop]
	if n.Start, n.With = b.place(s.Pos()), bounds; bounds != nil {
		n.Text = cond.Op.String()
	}
}

func (b *builder) rangeLoop(s *ast.RangeStmt) {
	over := b.value(s.X)
	choice, end := b.loopChoice(over)
	defer end()
	key := Node{Op: Element, Index: int(Ranged), Text: lastName(s.Value), In: []int{over}}
	var bounds []int
	switch underlying(b.Info.TypeOf(s.X)).(type) {
	case *types.Chan:
		key.Index = int(Received)
	case *types.Signature:
		key.Index = int(Yielded)
	case *types.Basic:
		bounds = []int{over}
	}
	if b.Counts(s) {
		key = Node{Op: Unknown, Text: "the counter of a loop"}
	}
	loop := b.within(Loop, func() {
		first := b.add(key)
		second := first
		if key.Is(Yielded) {
			second = b.add(Node{Op: Element, Index: int(YieldedSecond), In: key.In})
		}
		if _, isMap := underlying(b.Info.TypeOf(s.X)).(*types.Map); isMap {
			first = b.add(Node{Op: Element, Index: int(Ranged), Text: MapKey, In: []int{over}})
			b.graph[choice].Text = MapKey
		}
		b.loop(s.Body, func() {
			b.assign(s.Key, first)
			b.assign(s.Value, second)
			if v := b.newReference(s.Value); v != nil {
				b.elements[v], b.sources[v] = b.referent(s.X), s.X
			}
		})
	})
	b.graph[loop].Start, b.graph[loop].With = b.place(s.Pos()), bounds
}

// loop walks a body once. A variable that the body assigns starts with either its
// earlier value or that of the previous turn.
func (b *builder) loop(body *ast.BlockStmt, start func()) {
	carried := map[int]types.Object{}
	for n := range ast.Preorder(body) {
		if s, ok := n.(*ast.AssignStmt); ok && s.Tok != token.DEFINE {
			for _, lhs := range s.Lhs {
				if old, ok := b.vars[b.object(lhs)]; ok {
					next := b.add(Node{Op: Default, In: []int{old}})
					b.vars[b.object(lhs)], carried[next] = next, b.object(lhs)
				}
			}
		}
	}
	jumps, before := b.jumps, maps.Clone(b.vars)
	b.jumps = nil
	b.depth++
	start()
	b.statements(body.List)
	b.depth--
	b.vars, b.jumps = b.join(Default, append(b.jumps, before, b.vars)...), jumps
	for first, v := range carried {
		b.graph[first].In = append(b.graph[first].In, b.vars[v])
	}
}

func (b *builder) cases(body *ast.BlockStmt, subject ast.Expr) {
	value, entered := -1, false // entered: the clause before falls through
	if subject != nil {
		value = b.value(subject)
	}
	choice, end := b.choice(max(value, 0))
	defer end()
	jumps, before, complete := b.jumps, b.vars, false
	b.jumps = nil
	for _, clause := range body.List {
		b.vars = maps.Clone(before)
		switch c := clause.(type) {
		case *ast.CaseClause:
			if v := b.Info.Implicits[c]; v != nil {
				if b.vars[v] = value; isReference(v.Type()) {
					b.aliases[v] = b.referent(subject)
				}
			}
			conditions := b.values(c.List, len(c.List))
			b.graph[choice].With = append(b.graph[choice].With, conditions...)
			var guards []guard
			if !entered {
				guards = b.selects(c, value)
			}
			b.guarded(guards, func() { b.statements(c.Body) })
			entered = fallsThrough(c)
			complete = complete || c.List == nil
		case *ast.CommClause:
			b.statement(c.Comm)
			b.within(Block, func() { b.statements(c.Body) })
			complete = true
		}
		b.jumps = append(b.jumps, b.vars)
	}
	if !complete {
		b.jumps = append(b.jumps, before)
	}
	b.vars, b.jumps = b.join(Either, b.jumps...), jumps
}

// join returns the variables after several branches.
func (b *builder) join(op Op, ends ...variables) (out variables) {
	for _, end := range ends {
		if out == nil {
			out = end
			continue
		}
		var differing []types.Object
		for v, value := range end {
			if old, ok := out[v]; ok && old != value {
				differing = append(differing, v)
			}
		}
		slices.SortFunc(differing, func(x, y types.Object) int { return int(x.Pos() - y.Pos()) })
		for _, v := range differing {
			out[v] = b.add(Node{Op: op, In: []int{out[v], end[v]}})
		}
	}
	return out
}
