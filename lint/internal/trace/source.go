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
		owner := v.In(0) // x of x.f
		b.visit(owner, prepend(Step{Name: n.Text, Role: n.Role, At: v.Ref}, v.Path))
	case lineage.Element:
		return b.element(v)
	case lineage.Mix:
		return b.mix(*v)
	case lineage.Update:
		if len(v.Path) == 0 { // the whole x after x.f = v is a new value, and so an origin
			return false
		}
		b.update(*v)
	case lineage.Box:
		if !b.Unbox && len(v.Path) == 0 {
			return false
		}
		converted := v.In(0)
		b.visit(converted, v.Path)
	case lineage.Param, lineage.TypeParam:
		return b.param(v)
	case lineage.Global:
		variable := n.Key
		return b.stores(variable, v.Path) || b.storedField(*v)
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
	funcKey := v.Def().Text
	chosen := b.Caller(v.Frame, funcKey)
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
	case v.Frame.Above >= MaxCalls: // the trace has gone up through too many callers
		v.Lost = true
	default:
		return b.allArguments(v)
	}
	return false
}

// allArguments visits the argument of each caller for a parameter, and reports whether all callers are known.
func (b *backward) allArguments(param *Value) (complete bool) {
	funcKey := param.Def().Text
	complete = true
	for _, c := range b.Callers(param.Frame, funcKey) {
		if callIsKnown := c.Call.Frame != nil; !callIsKnown {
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
		if isOwnField := s.owner() != ""; !isOwnField { // only the fields of the repository's structs have labels
			continue
		}
		label, inField := s.owner()+"."+s.Name, v.Path[i+1:]
		if b.stores(label, inField) {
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
		stored := store.In(0)
		b.visit(stored, path)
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
		calleeName := call.Def().Text
		v.Path = []Step{{Name: calleeName + "()"}}
		return false
	}
	resultNumber := v.Def().Index
	for _, f := range callees.frames {
		b.visit(Ref{f, f.Find(lineage.Return, f.Key, resultNumber)}, v.Path)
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
	operand := v.Def().Index
	for _, f := range callees.frames {
		if exit, changesOperand := f.lookup(lineage.Exit, f.Key, operand); changesOperand {
			b.visit(Ref{f, exit}, v.Path)
		} else {
			b.visit(before, v.Path)
		}
	}
	if !callees.isFollowed() { // unknown code may keep the operand or change it, so the After is an origin as well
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
