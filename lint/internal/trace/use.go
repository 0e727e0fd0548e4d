package trace

import "github.com/evctl/evctl/lint/internal/lineage"

// This file traces a value forward to its uses. The search keeps a path, which says where the value lies within the
// current node: after x := T{ID: v}, the value v lies in x at the path ID. An empty path means the node itself.

// A Use is a node at which the forward trace of a value ends. The node may be a call of an unknown function,
// a call of the value itself, a computation, a selection of a part, a Store, or a return to an unknown caller.
// The path leads to the value within the operand: after x := T{ID: v}, the call f(x) uses v with the path ID.
type Use struct {
	Value
	Operand int      // which input of the node holds the value
	Context *Context // the callers that the value was returned to on its way here
}

// callsTracedValue reports whether the use is the call v() of the traced value v itself.
func (u Use) callsTracedValue() bool {
	isCalledOperand := callsValue(u.Def()) && u.Operand == 0
	return isCalledOperand && len(u.Path) == 0 && !u.Lost
}

// Uses follows a value forward, along def-use edges and across calls, and returns its uses.
func (w Walk) Uses(v Value) []Use {
	w.beginQuery()
	defer w.endQuery()
	f := forward{seen: map[position]bool{}}
	f.visit(w, v.Ref, v.Path)
	return f.found
}

// A forward is one search for uses. Its methods take the Walk as an argument, because each branch
// of the search has its own Context.
type forward struct {
	seen  map[position]bool
	found []Use
}

// A position is a value in a calling context.
type position struct {
	Key
	context *Context
}

// visit finds the uses of the value at a path within a node.
func (f *forward) visit(w Walk, r Ref, path []Step) {
	at := position{Value{Ref: r, Path: path}.Key(), w.Context}
	if f.seen[at] {
		return
	}
	f.seen[at] = true
	for _, user := range r.Frame.Users(r.Node) {
		for operand, in := range r.Frame.Graph[user].In {
			if in == r.Node {
				f.visitUse(w, Use{Value: Value{Ref: r.To(user), Path: path}, Operand: operand, Context: w.Context})
			}
		}
	}
}

// visitUse follows the value through a use, and records the use if the value may go where the search does not follow.
func (f *forward) visitUse(w Walk, u Use) {
	w.spendStep()
	u.Lost = w.exhausted() || u.TooDeep()
	if u.Lost || w.stopsAt(u.Value) {
		f.found = append(f.found, u)
		return
	}
	if complete := f.follow(w, u); !complete {
		f.found = append(f.found, u)
	}
}

// follow visits the nodes that a use passes the value on to, and reports whether those are all that the value reaches.
func (f *forward) follow(w Walk, u Use) (complete bool) {
	switch u.Def().Op {
	case lineage.Call:
		if u.callsTracedValue() {
			return false
		}
		return f.enterCallees(w, u)
	case lineage.Return, lineage.Exit:
		return f.returnToCallers(w, u)
	}
	outcome, path := flowThrough(u)
	if outcome == carried {
		f.visit(w, u.Ref, path)
	}
	return outcome != consumed
}

// enterCallees follows an argument into the callees, and reports whether all callees are followed.
func (f *forward) enterCallees(w Walk, u Use) (complete bool) {
	callees := w.resolve(u.Ref)
	for _, callee := range callees.frames {
		if param, ok := callee.lookup(lineage.Param, callee.Key, u.Operand); ok {
			f.visit(w, Ref{callee, param}, u.Path)
		}
	}
	return callees.isFollowed()
}

// returnToCallers follows a result (Return) or a changed operand (Exit) into the callers.
// It reports whether all callers are known.
func (f *forward) returnToCallers(w Walk, u Use) (complete bool) {
	isOperandItself := u.Def().Op == lineage.Exit && len(u.Path) == 0
	if isOperandItself { // the caller has passed the value, and so has it already
		return true
	}
	funcKey := u.Def().Text
	if chosen := w.Caller(u.Frame, funcKey); chosen != nil {
		return f.returnTo(w, chosen.Call, u)
	}
	if tooManyCallersUp := u.Frame.Above >= MaxCalls; tooManyCallersUp {
		return false
	}
	// A function that nothing calls gets one caller with an unknown call, so its return is recorded as a use.
	// The list is empty only in a recursion that has chosen each call already, and then no caller is left out.
	complete = true
	for _, caller := range w.Callers(u.Frame, funcKey) {
		inCaller := w
		inCaller.Context = caller
		if known := f.returnTo(inCaller, caller.Call, u); !known {
			complete = false
		}
	}
	return complete
}

// returnTo visits the node in which a call receives the value: the Result for a Return, and the After for an Exit.
// It reports whether the call is known.
func (f *forward) returnTo(w Walk, call Ref, u Use) (known bool) {
	if call.Frame == nil {
		return false
	}
	receivingOp := lineage.Result
	if u.Def().Op == lineage.Exit {
		receivingOp = lineage.After
	}
	number := u.Def().Index // of the result or the operand
	for _, user := range call.Frame.Users(call.Node) {
		if n := call.To(user).Def(); n.Op == receivingOp && n.Index == number {
			f.visit(w, call.To(user), u.Path)
		}
	}
	return true
}
