package trace

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// Origins returns what a value may be: constants, literals, computed values, results of calls
// without a body, parameters and their like. An After among them is a call that may have changed the value.
// There is at least one origin.
func (w Walk) Origins(v Value) []Value {
	defer w.begin()()
	b := backward{Walk: w, seen: map[valueKey]bool{}}
	if b.visit(v.Ref, v.Path); len(b.found) == 0 { // such as a list that is filled elsewhere
		return []Value{{Ref: v.Ref, Path: v.Path, Lost: true}}
	}
	if i := slices.IndexFunc(b.found, func(v Value) bool { return v.Is(lineage.Box) && v.Type.SameNode(w.Only) }); i >= 0 {
		return b.found[i : i+1]
	}
	return b.found
}

type backward struct {
	Walk
	seen  map[valueKey]bool
	found []Value
}

func (b *backward) visit(r Ref, path []Step) {
	v := Value{Ref: r, Path: path}
	key := v.key()
	if b.seen[key] {
		return
	}
	b.seen[key] = true
	b.steps++
	v.Lost = b.exhausted() || len(path) > maxPath || r.Frame == nil
	if v.Lost || b.Stop != nil && b.Stop(v) || !b.follow(&v) {
		b.found = append(b.found, v)
	}
}

func (b *backward) visitInputs(r Ref, inputs []int, path []Step) {
	for _, in := range inputs {
		b.visit(r.To(in), path)
	}
}

// follow visits what a value comes from, and reports whether that is all. If not, the value is an origin.
func (b *backward) follow(v *Value) bool {
	switch n := v.Def(); n.Op {
	case lineage.Zero: // has no elements
		return len(v.Path) > 0 && !v.Path[0].isField()
	case lineage.Either, lineage.Default, lineage.Return, lineage.Exit:
		b.visitInputs(v.Ref, n.In, v.Path)
	case lineage.Field:
		b.visit(v.In(0), slices.Concat([]Step{{n.Text, n.Role, v.Ref}}, v.Path))
	case lineage.Element:
		return b.element(v)
	case lineage.Mix:
		return b.mix(*v)
	case lineage.Update:
		if len(v.Path) == 0 {
			return false
		}
		if !b.part(v.In(1), v.Path) {
			b.visit(v.In(0), v.Path)
		}
	case lineage.Box:
		return b.box(v)
	case lineage.Param, lineage.TypeParam:
		return b.param(v)
	case lineage.Global:
		return b.stores(n.Key, v.Path) || b.storedField(*v)
	case lineage.Result, lineage.After:
		return b.call(v)
	default:
		return false
	}
	return true
}

func (b *backward) element(v *Value) bool {
	n := v.Def()
	switch {
	case n.Is(lineage.Received):
	case n.Is(lineage.Yielded), n.Is(lineage.YieldedSecond):
		yields := b.Yields(v.Ref)
		for _, r := range yields {
			b.visit(r, v.Path)
		}
		if yields != nil {
			return true
		}
	default:
		b.visit(v.In(0), slices.Concat([]Step{{Name: element + n.Text, At: v.Ref}}, v.Path))
		return true
	}
	v.Lost = true
	return false
}

func (b *backward) mix(v Value) bool {
	n := v.Def()
	switch {
	case n.Is(lineage.Copy):
		b.visit(v.In(len(n.In)-1), v.Path)
	case len(v.Path) == 0:
		return false
	case n.Is(lineage.Record):
		b.record(v)
	case v.Path[0].isField():
		return false
	case n.Is(lineage.List):
		b.visitInputs(v.Ref, n.In, v.Path[1:])
	case n.Is(lineage.Appended):
		b.visit(v.In(0), v.Path)
		b.visitInputs(v.Ref, n.In[1:], v.Path[1:])
	case n.Is(lineage.Joined):
		b.visitInputs(v.Ref, n.In, v.Path)
	default:
		return false
	}
	return true
}

// record visits the part of a literal that a path selects. Any other field is promoted, or zero.
func (b *backward) record(v Value) {
	var embedded []int
	for _, in := range v.Def().In {
		if b.part(v.To(in), v.Path) {
			return
		}
		if n := v.To(in).Def(); n.Is(lineage.Embedded) {
			embedded = append(embedded, n.In[1])
		}
	}
	if embedded == nil {
		embedded = []int{0}
	}
	b.visitInputs(v.Ref, embedded, v.Path)
}

// part visits a Part if a path may select it, and reports whether it surely does.
func (b *backward) part(part Ref, path []Step) bool {
	if part.Def().Is(lineage.Embedded) {
		part = part.In(0)
	}
	may, surely := path[0].selects(part.Def())
	if may {
		b.visit(part.In(0), path[1:])
	}
	return surely
}

func (b *backward) box(v *Value) bool {
	n := v.Def()
	switch {
	case b.Unbox || len(v.Path) > 0:
		b.visit(v.In(0), v.Path)
	case len(n.With) == 0:
		v.Type = v.Ref
		return false
	default:
		for _, t := range b.Origins(Value{Ref: v.To(n.With[0])}) {
			switch {
			case t.Is(lineage.Box):
				b.found = append(b.found, Value{Ref: v.Ref, Type: t.Type})
			case t.Open:
				b.found = append(b.found, t)
			default: // the type argument is an interface, or is not known
				b.visit(v.In(0), nil)
			}
		}
	}
	return true
}

func (b *backward) param(v *Value) bool {
	n := v.Def()
	callers := []*Context{b.Caller(v.Frame, n.Text)}
	if callers[0] == nil || callers[0].Call.Frame == nil {
		switch {
		case b.storedField(*v):
			return true
		case callers[0] != nil:
		case b.Reach == Bound:
			v.Open = true
			return false
		case v.Frame.Above >= MaxCalls:
			v.Lost = true
			return false
		default:
			callers = b.Callers(v.Frame, n.Text)
		}
	}
	known := true
	for _, c := range callers {
		if c.Call.Frame == nil {
			known, v.Lost = false, v.Lost || c.Lost
		} else {
			b.visit(c.Operand(n), v.Path)
		}
	}
	return known
}

// storedField visits what the program stores in the first field of a path for which it stores anything.
func (b *backward) storedField(v Value) bool {
	for i, s := range v.Path {
		owner := s.At.Def().Key
		if b.Reach == AllStores && owner != "" && b.stores(owner+"."+s.Name, v.Path[i+1:]) {
			return true
		}
	}
	return false
}

// stores visits what is stored under a label, and reports whether anything is.
func (b *backward) stores(label string, path []Step) bool {
	stores := b.Labelled(label, 0)
	for _, store := range stores {
		b.visit(store.In(0), path)
	}
	return len(stores) > 0
}

// call visits what the callees return, or leave in an operand.
func (b *backward) call(v *Value) bool {
	n, call := v.Def(), v.Maker()
	found := b.resolve(call)
	isResult := n.Op == lineage.Result
	if isResult && found.waits.Open {
		found.waits.Path = []Step{{Name: call.Def().Text + "()"}}
		*v = found.waits
		return false
	}
	for _, f := range found.frames {
		if isResult {
			b.visit(Ref{f, f.Find(lineage.Return, f.Key, n.Index)}, v.Path)
		} else if exit := f.Find(lineage.Exit, f.Key, n.Index); exit > 0 {
			b.visit(Ref{f, exit}, v.Path)
		} else {
			b.visit(v.In(0), v.Path)
		}
	}
	if found.whole && len(found.frames) > 0 {
		return true
	}
	if !isResult {
		b.visit(v.In(0), v.Path)
	}
	v.Lost = isResult && (call.Def().Key == "" || call.Frame.below >= MaxCalls)
	return false
}

// Waits returns the parameter whose caller would tell which function has changed a value, or the zero Value.
func (w Walk) Waits(after Value) Value {
	if after.Def().Op != lineage.After {
		return Value{}
	}
	return w.resolve(after.Maker()).waits
}
