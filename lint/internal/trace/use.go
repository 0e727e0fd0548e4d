package trace

import (
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
)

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

// callsValue reports whether the use is a call of the value.
func (u Use) callsValue() bool {
	return callsValue(u.Def()) && u.Operand == 0 && len(u.Path) == 0 && !u.Lost
}

// Uses follows a value forward, along def-use edges and across calls, and returns its uses.
func (w Walk) Uses(v Value) []Use {
	defer w.begin()()
	f := forward{seen: map[position]bool{}}
	f.visit(w, v.Ref, v.Path)
	return f.found
}

// A forward is one search for uses.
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
				f.visitUse(w, Use{Value{Ref: r.To(user), Path: path}, operand, w.Context})
			}
		}
	}
}

// visitUse records a use, unless the use only passes the value on to places that are followed.
func (f *forward) visitUse(w Walk, u Use) {
	w.steps++
	u.Lost = w.exhausted() || u.TooDeep()
	complete := false
	if !u.Lost && !w.stopsAt(u.Value) {
		complete = f.follow(w, u)
	}
	if !complete {
		f.found = append(f.found, u)
	}
}

// follow visits the nodes that a use passes the value on to, and reports whether the use does nothing else with the value.
// The path grows when the value is put into a struct or list, and shrinks when the value is taken out.
func (f *forward) follow(w Walk, u Use) (complete bool) {
	n, path := u.Def(), u.Path
	switch n.Op {
	case lineage.Call:
		return !u.callsValue() && f.enterCallees(w, u)
	case lineage.Return, lineage.Exit:
		return f.returnToCallers(w, u)
	case lineage.Func: // the body of a literal is in the same graph
		return naming.IsLiteral(n.Text)
	case lineage.Store:
		return false
	case lineage.Field, lineage.Element:
		if selectsPartOfValue := len(path) == 0; selectsPartOfValue {
			return false
		}
		selectsOtherField := n.Op == lineage.Field && path[0].isField() && path[0].Name != n.Text
		if selectsOtherField {
			return true
		}
		path = path[1:]
	case lineage.Part:
		if u.Operand > 0 { // the value is the key of an entry
			return false
		}
		step := Step{Name: n.Text}
		if hasComputedName(n) {
			step.Name = element
		}
		path = prepend(step, path)
	case lineage.Update:
		isEarlierState, assignedField := u.Operand == 0, u.In(1).Def().Text
		isOverwritten := isEarlierState && len(path) > 0 && path[0].Name == assignedField
		if isOverwritten {
			return true
		}
	case lineage.Mix:
		isAppendedElement := n.Is(lineage.Appended) && u.Operand > 0 // v in append(list, v)
		isNotCopied := n.Is(lineage.Copy) && u.Operand < len(n.In)-1 // a Copy holds only its last input
		switch {
		case n.Is(lineage.List), isAppendedElement:
			path = prepend(Step{Name: element}, path)
		case n.Is(lineage.Written): // the call that writes the value is a use of its own
			return true
		case isNotCopied:
			return true
		case n.Is(lineage.Blend), n.Is(lineage.Concat), n.Is(lineage.Sum), n.Is(lineage.Ordered): // a computation ends the trace
			return false
		}
	}
	f.visit(w, u.Ref, path)
	return true
}

// enterCallees follows an argument into the callees, and reports whether all callees are followed.
func (f *forward) enterCallees(w Walk, u Use) (complete bool) {
	callees := w.resolve(u.Ref)
	for _, callee := range callees.frames {
		if param := callee.Find(lineage.Param, callee.Key, u.Operand); param > 0 {
			f.visit(w, Ref{callee, param}, u.Path)
		}
	}
	return callees.isFollowed()
}

// returnToCallers follows a result, or a changed operand, into the callers. It reports whether all callers are known.
func (f *forward) returnToCallers(w Walk, u Use) (complete bool) {
	n := u.Def()
	if n.Op == lineage.Exit && len(u.Path) == 0 { // the caller has the value already
		return true
	}
	if chosen := w.Caller(u.Frame, n.Text); chosen != nil {
		return f.returnTo(w, chosen.Call, u)
	}
	if u.Frame.Above >= MaxCalls {
		return false
	}
	complete = true
	for _, c := range w.Callers(u.Frame, n.Text) {
		w.Context = c // the trace goes on with this caller chosen
		known := f.returnTo(w, c.Call, u)
		complete = complete && known
	}
	return complete
}

// returnTo visits the Result or After of a call that matches a Return or Exit. It reports whether the call is known.
func (f *forward) returnTo(w Walk, call Ref, u Use) (known bool) {
	if call.Frame == nil {
		return false
	}
	want := lineage.Result
	if u.Def().Op == lineage.Exit {
		want = lineage.After
	}
	for _, user := range call.Frame.Users(call.Node) {
		if got := call.To(user).Def(); got.Op == want && got.Index == u.Def().Index {
			f.visit(w, call.To(user), u.Path)
		}
	}
	return true
}
