package trace

import "github.com/evctl/evctl/lint/internal/lineage"

// A Source is a value that another comes from directly.
type Source struct {
	Value
	PassedBy Ref // the call that passes the source as an argument; set only when the walk visits all callers
}

// Sources takes one step back from a value, and visits each alternative that the value comes from.
// If these may not be all of its sources, the trace ends there, and the value is returned as an origin.
func (w Walk) Sources(v Value, visit func(Source)) (origin Value, ends bool) {
	v.Lost = v.TooDeep() || v.Frame == nil
	if v.Lost || w.stopsAt(v) {
		return v, true
	}
	b := backward{w, visit}
	complete := b.follow(&v)
	return v, !complete
}

// A backward takes one step back from a value, and passes each source to yield.
// Its methods are named for the operations of the nodes that they handle.
type backward struct {
	Walk
	yield func(Source)
}

func (b *backward) visit(r Ref, path []Step) { b.yield(Source{Value: Value{Ref: r, Path: path}}) }

func (b *backward) visitInputs(r Ref, inputs []int, path []Step) {
	for _, in := range inputs {
		b.visit(r.To(in), path)
	}
}

// follow visits the sources of a value, and reports whether there are no others.
// Otherwise the value is an origin, which follow may mark as open or lost.
func (b *backward) follow(v *Value) (complete bool) {
	switch n := v.Def(); n.Op {
	case lineage.Zero: // an element of a nil list has no source; any other part is an origin
		return len(v.Path) > 0 && !v.Path[0].isField()
	case lineage.Either, lineage.Default, lineage.Return, lineage.Exit:
		b.visitInputs(v.Ref, n.In, v.Path)
	case lineage.Field:
		b.visit(v.In(0), prepend(Step{n.Text, n.Role, v.Ref}, v.Path))
	case lineage.Element:
		return b.element(v)
	case lineage.Mix:
		return b.mix(*v)
	case lineage.Update:
		if len(v.Path) == 0 {
			return false
		}
		b.update(*v)
	case lineage.Box:
		if !b.Unbox && len(v.Path) == 0 {
			return false
		}
		b.visit(v.In(0), v.Path)
	case lineage.Param, lineage.TypeParam:
		return b.param(v)
	case lineage.Global:
		return b.stores(n.Key, v.Path) || b.storedField(*v)
	case lineage.Result:
		return b.result(v)
	case lineage.After:
		return b.after(*v)
	default:
		return false
	}
	return true
}

// param visits the arguments for a parameter, and reports whether there are no other sources.
func (b *backward) param(v *Value) (complete bool) {
	chosen := b.Caller(v.Frame, v.Def().Text)
	callIsKnown := chosen != nil && chosen.Call.Frame != nil
	if callIsKnown {
		b.visit(chosen.Operand(v.Def()), v.Path)
		return true
	}
	if b.storedField(*v) {
		return true
	}
	switch {
	case chosen != nil: // the context has chosen a caller whose call is not known
		v.Lost = chosen.Lost
	case b.Reach == Bound:
		v.Open = true
	case v.Frame.Above >= MaxCalls:
		v.Lost = true
	default:
		return b.allArguments(v)
	}
	return false
}

// allArguments visits the argument of each caller for a parameter, and reports whether all callers are known.
func (b *backward) allArguments(param *Value) (complete bool) {
	complete = true
	for _, c := range b.Callers(param.Frame, param.Def().Text) {
		if c.Call.Frame == nil {
			complete = false
			param.Lost = param.Lost || c.Lost
			continue
		}
		argument := Value{Ref: c.Operand(param.Def()), Path: param.Path}
		b.yield(Source{Value: argument, PassedBy: c.Call})
	}
	return complete
}

// storedField finds the first field in a value's path that the program assigns anywhere, and visits all values
// that are assigned to that field. It reports whether it has found one. It does nothing unless Reach is AllStores.
func (b *backward) storedField(v Value) bool {
	if b.Reach != AllStores {
		return false
	}
	for i, s := range v.Path {
		if s.owner() == "" {
			continue
		}
		if b.stores(s.owner()+"."+s.Name, v.Path[i+1:]) {
			return true
		}
	}
	return false
}

// stores visits the values that are stored under a label, and reports whether there are any.
func (b *backward) stores(label string, path []Step) bool {
	const stepsUpToCallers = 0
	stores := b.Labelled(label, stepsUpToCallers)
	for _, store := range stores {
		b.visit(store.In(0), path)
	}
	return len(stores) > 0
}

// result visits the values that the callees return, and reports whether all callees are followed.
// If the callee depends on an open parameter, that parameter replaces the value as the origin.
func (b *backward) result(v *Value) (complete bool) {
	call := v.Maker()
	callees := b.resolve(call)
	if callees.waits.Open {
		*v = callees.waits
		// The step records which call of the parameter is meant. It selects no real field.
		v.Path = []Step{{Name: call.Def().Text + "()"}}
		return false
	}
	for _, f := range callees.frames {
		b.visit(Ref{f, f.Find(lineage.Return, f.Key, v.Def().Index)}, v.Path)
	}
	if callees.isFollowed() {
		return true
	}
	// The result of a named function without a body is an ordinary origin, and is not lost.
	v.Lost = callsValue(call.Def()) || call.Frame.depth >= MaxCalls
	return false
}

// after visits the states in which the callees leave an operand, and reports whether all callees are followed.
func (b *backward) after(v Value) (complete bool) {
	before := v.In(0)
	if !b.mayChange(v) {
		b.visit(before, v.Path)
		return true
	}
	callees := b.resolve(v.Maker())
	for _, f := range callees.frames {
		if exit := f.Find(lineage.Exit, f.Key, v.Def().Index); exit > 0 {
			b.visit(Ref{f, exit}, v.Path)
		} else {
			b.visit(before, v.Path)
		}
	}
	if !callees.isFollowed() {
		b.visit(before, v.Path)
	}
	return callees.isFollowed()
}

// Waits returns the open parameter that decides which function has changed a value: the parameter f, for the
// value of x after f(x). It returns the zero Value if the value is no After, or if no such parameter decides.
func (w Walk) Waits(after Value) Value {
	if after.Def().Op != lineage.After {
		return Value{}
	}
	return w.resolve(after.Maker()).waits
}
