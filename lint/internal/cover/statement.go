package cover

import "github.com/evctl/evctl/lint/internal/wiring"

// execute executes a statement.
func (in *interpreter) execute(f *frame, n *wiring.Node) {
	earlierReturns := len(f.returns)
	switch n.Op {
	case wiring.Block:
		in.evalAll(f, n.Kids)
	case wiring.Branch:
		in.executeBranch(f, n)
		in.openRegionIfReturned(f, earlierReturns)
	case wiring.Jumps:
		in.maybe(func() { in.evalAll(f, n.Kids) })
	case wiring.Loop:
		in.executeLoop(func() { in.evalAll(f, n.Kids) })
		in.openRegionIfReturned(f, earlierReturns)
	case wiring.Each:
		in.executeEach(f, n)
		in.openRegionIfReturned(f, earlierReturns)
	case wiring.Define:
		f.define(n.Name, in.eval(f, n.Operand()))
	case wiring.Assign:
		in.executeAssign(f, n)
	case wiring.Return:
		in.executeReturn(f, n)
	case wiring.Stop:
		in.executeStop(f, n)
	case wiring.Next: // c.Next() forwards the request to a handler that is not known here
		in.serve(nil)
	}
}

// openRegionIfReturned makes the rest of a function a region if the last statement may have returned. After
// `if !strict { return }`, the code runs on some paths only. The region closes with the one around it.
func (in *interpreter) openRegionIfReturned(f *frame, earlierReturns int) {
	if len(f.returns) > earlierReturns {
		in.openRegion()
	}
}

// executeBranch executes the arm that a constant condition selects, or else both arms.
func (in *interpreter) executeBranch(f *frame, n *wiring.Node) {
	switch in.eval(f, n.Condition()).constant() {
	case constTrue:
		in.eval(f, n.Then())
	case constFalse:
		in.eval(f, n.Else())
	default:
		arms := []*wiring.Node{n.Then(), n.Else()}
		in.oneOf(len(arms), func(i int) { in.eval(f, arms[i]) })
	}
}

// executeLoop executes a body twice, so that the second iteration sees the assignments of the first.
func (in *interpreter) executeLoop(iteration func()) {
	for range 2 {
		in.maybe(iteration)
	}
}

// executeEach executes a loop over a list. The loop is unrolled if the elements are known.
func (in *interpreter) executeEach(f *frame, n *wiring.Node) {
	list := in.eval(f, n.Collection())
	if list == nil || !list.isList {
		in.escape(list)
		f.define(n.Name, unknown())
		in.executeLoop(func() { in.eval(f, n.Iteration()) })
		return
	}
	for _, item := range list.items {
		f.define(n.Name, item)
		in.eval(f, n.Iteration())
	}
}

// executeAssign evaluates the whole right side before it assigns any value.
func (in *interpreter) executeAssign(f *frame, n *wiring.Node) {
	targets, sources := n.Sides()
	for i, v := range in.evalResults(f, sources) {
		in.assign(f, &targets[i], v)
	}
}

func (in *interpreter) assign(f *frame, target *wiring.Node, v *value) {
	switch target.Op {
	case wiring.Var:
		in.store(f.variable(target.Name), v)
	case wiring.Global:
		in.storeField(in.globals, target.Name, v)
	case wiring.Field:
		owner := in.eval(f, target.Owner())
		in.storeField(owner, target.Name, v)
	default: // list[i] = v, or *p = v
		for _, operand := range in.evalAll(f, target.Kids) {
			in.overwrite(operand)
		}
		in.escape(v)
	}
}

// overwrite models an assignment to an unknown part of a value: the value escapes, and its fields become unknown.
func (in *interpreter) overwrite(v *value) {
	if v == nil {
		return
	}
	in.escape(v)
	for _, c := range v.fields {
		c.untracked = true
	}
}

// executeReturn records the results in the frame and ends the path. The interpreter follows only the
// first result to the caller, so the other results escape.
func (in *interpreter) executeReturn(f *frame, n *wiring.Node) {
	results := append(in.evalResults(f, n.Kids), nil) // the nil ensures that a first result exists
	in.escape(results[1:]...)
	if in.unreachable { // the path has ended within a result
		return
	}
	f.returns = append(f.returns, results)
	f.returnsUnread = f.returnsUnread || !in.keyRead
	in.unreachable = true
}

// executeStop ends the path. In pairing mode an abort does not, because the code after the abort may publish.
func (in *interpreter) executeStop(f *frame, n *wiring.Node) {
	in.evalAll(f, n.Kids)
	continues := in.pairing && n.Name == wiring.Abort
	if !continues {
		in.unreachable = true
	}
	if in.probe != nil { // a path that stops does not forward the request
		in.probe.mayReject = true
	}
}

// evalResults evaluates the right side of an assignment, or the results of a return statement.
// Either may be one call with several results.
func (in *interpreter) evalResults(f *frame, nodes []wiring.Node) (values []*value) {
	for i := range nodes {
		isFurtherResult := nodes[i].Op == wiring.Result && nodes[0].Op == wiring.Call
		if isFurtherResult && i < len(in.lastResults) {
			values = append(values, in.lastResults[i])
		} else {
			values = append(values, in.eval(f, &nodes[i]))
		}
	}
	return values
}
