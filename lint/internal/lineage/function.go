package lineage

import (
	"go/ast"
	"go/types"
	"maps"
	"slices"
)

// This file walks a function or a function literal. An int is the index of a node in the graph. A function gets
// a Param node for each operand (the receiver and the parameters), a Return node for each result, and an Exit node
// for the final value of each operand that it changes, as `func fill(o *Order) { o.ID = 1 }` changes o.

// A function holds the builder's state about a declared function or a function literal.
type function struct {
	sig      *types.Signature
	operands []*types.Var // the receiver, which may be nil, and then the parameters

	// The states at the return statements.
	results [][]int     // for each result, the nodes that are returned
	exits   [][]int     // for each operand, its final nodes
	ends    []variables // for each return, all variables

	// A Choice has an arm that returns if the count of returns grows within it (see endChoice).
	returns          int   // the number of return statements so far, without those in branches that handle an error
	returningChoices []int // the Choice nodes that have an arm with a return statement

	branch branchPurpose // of the if statements around the current point
}

// A branchPurpose says which unusual cases the enclosing if statements handle. It describes the place of a return
// statement, whereas returnsError judges the statement itself: `return errors.New(…)` returns an error in any branch.
type branchPurpose struct {
	handlesError bool // as within `if err != nil`; an error that is returned here is taken to be non-nil
	handlesEmpty bool // as within `if key == ""`
}

// isOrdinary reports whether a branch handles neither an error nor an empty value.
// Only an ordinary branch shows what the function leaves behind when it has done its work.
func (p branchPurpose) isOrdinary() bool { return !p.handlesError && !p.handlesEmpty }

func newFunction(sig *types.Signature) *function {
	operands := slices.AppendSeq([]*types.Var{sig.Recv()}, sig.Params().Variables())
	return &function{
		sig:      sig,
		operands: operands,
		results:  make([][]int, sig.Results().Len()),
		exits:    make([][]int, len(operands)),
	}
}

// function adds the parameters, the body and the results of a function.
// It returns the Exit nodes of the operands that the function changes.
func (b *builder) function(key string, sig *types.Signature, body *ast.BlockStmt) []int {
	// A literal is walked in the middle of its enclosing function, whose state is restored at the end.
	outerFn, outerJumps, outerFarthest := b.fn, b.jumps, b.farthestJump
	varsBefore := maps.Clone(b.vars)
	blocksBefore := len(b.openBlocks)

	f := newFunction(sig)
	b.defineOperands(key, f)
	b.fn = f
	b.jumps = nil // no break or continue leaves a function
	b.statements(body.List)
	b.endPath()
	b.endBlocks(blocksBefore)

	for i, returned := range f.results {
		b.add(Node{Op: Return, Text: key, Index: i, In: returned})
	}
	exits := b.addExits(key, f)
	b.endChoices(f.returningChoices...)
	b.vars = b.join(Default, f.ends...) // a literal may assign to captured variables
	if !b.vars.reachable() {            // no path was recorded, but the code after a literal is still reachable
		b.vars = varsBefore
	}
	b.fn, b.jumps, b.farthestJump = outerFn, outerJumps, outerFarthest
	return exits
}

// defineOperands defines the receiver, the parameters and the named results of a function that is about to be walked.
func (b *builder) defineOperands(key string, f *function) {
	isLiteral := b.fn != nil
	for i, v := range f.operands {
		if v == nil {
			continue
		}
		holds := b.holdsOf(v.Type())
		// An int parameter of a literal is taken to be a counter, as in retry(func(attempt int) error { … }).
		isCounter := isLiteral && types.Identical(v.Type(), types.Typ[types.Int])
		if isCounter {
			b.vars[v] = b.addUnknown("the counter " + v.Name())
		} else {
			b.vars[v] = b.add(Node{Op: Param, Text: key, Index: i, Holds: holds})
		}
	}
	for v := range f.sig.Results().Variables() {
		b.vars[v] = zero
	}
}

// addExits adds an Exit node for each operand whose change the caller can see.
func (b *builder) addExits(key string, f *function) (exits []int) {
	isChanged := func(node int) bool { return b.graph[node].Op != Param }
	for i, finalValues := range f.exits {
		if !slices.ContainsFunc(finalValues, isChanged) { // also skips an absent receiver, which has no values
			continue
		}
		if isSharedWithCaller := isReference(f.operands[i].Type()); isSharedWithCaller {
			exits = append(exits, b.add(Node{Op: Exit, Text: key, Index: i, In: finalValues}))
		}
	}
	return exits
}

// endPath ends the current path at a return statement or at the end of the function, and records the final
// values of the variables. A path that handles an error or an empty value is not recorded.
func (b *builder) endPath() {
	if b.vars.reachable() && b.fn.branch.isOrdinary() {
		for i, v := range b.fn.operands {
			if v != nil {
				b.fn.exits[i] = append(b.fn.exits[i], b.vars[v])
			}
		}
		b.fn.ends = append(b.fn.ends, b.vars)
	}
	b.vars = nil // the code that follows is unreachable
}

func (b *builder) returnStmt(s *ast.ReturnStmt) {
	b.fn.returns++
	b.recordResults(s)
	if !b.returnsError(s) { // the code after a check for an error still runs on every successful path
		b.farthestJump = leavesFunction
	}
	if last := len(s.Results) - 1; last >= 0 && b.surelyFails(s.Results[last]) {
		b.vars = nil // endPath then records nothing, because a caller ignores the operands after an error
	}
	b.endPath()
}

// recordResults adds the results of a return statement to the function.
// A zero value beside another result, as in `return "", err`, is not recorded.
func (b *builder) recordResults(s *ast.ReturnStmt) {
	f := b.fn
	nodes := b.values(s.Results, len(f.results))
	zeroIsResult := len(nodes) == 1 && f.branch.isOrdinary() // a sole result on an ordinary path counts even if it is zero
	for i := range f.results {
		node, result := nodes[i], f.sig.Results().At(i)
		if len(s.Results) == 0 { // a bare return gives the named results
			node = b.vars[result]
		}
		isPlaceholder := node == zero && b.returnsError(s) // Order{} in `return Order{}, err`
		if !isPlaceholder {                                // a Box around a placeholder would count as a result below
			node = b.convert(node, b.typeAt(s.Results, i), result.Type())
		}
		if node != zero || zeroIsResult {
			f.results[i] = append(f.results[i], node)
		}
	}
}

// returnsError reports whether a return statement is taken to return a non-nil error.
func (b *builder) returnsError(s *ast.ReturnStmt) bool {
	if len(s.Results) == 0 {
		return b.fn.branch.handlesError
	}
	last := s.Results[len(s.Results)-1]
	if b.isNewError(last) {
		return true
	}
	// `return err` always counts. `return save()` may succeed, so it counts only in a branch that handles an error.
	_, isVariable := last.(*ast.Ident)
	return isError(b.Info.TypeOf(last)) && (isVariable || b.fn.branch.handlesError)
}

// surelyFails reports whether a returned expression is a new error that cannot be nil. A wrapper such as
// errors.Wrap(err, "…") or errors.Join(a, b) is nil if its causes are nil.
func (b *builder) surelyFails(e ast.Expr) bool {
	if !b.isNewError(e) {
		return false
	}
	call, isCall := e.(*ast.CallExpr)
	if !isCall || b.fn.branch.handlesError || LastName(call.Fun) == "Errorf" {
		return true
	}
	isCause := func(arg ast.Expr) bool { return isError(b.Info.TypeOf(arg)) }
	isWrapper := LastName(call.Fun) == "Join" || slices.ContainsFunc(call.Args, isCause)
	return !isWrapper || slices.ContainsFunc(call.Args, b.surelyFails)
}

// isNewError recognises fmt.Errorf(…), a call into a package named errors, and a sentinel error such as ErrMissing.
func (s *Source) isNewError(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok {
		e = call.Fun
	}
	obj := s.object(e)
	if obj == nil || obj.Pkg() == nil {
		return false
	}
	isSentinel := isGlobal(obj) && isError(obj.Type())
	return isSentinel || obj.Pkg().Name() == "errors" || obj.Name() == "Errorf"
}
