package trace

import "github.com/evctl/evctl/lint/internal/lineage"

// This file takes the step back from a field or an element to the value that was put there:
//
//	x := T{ID: a}; use(x.ID)     // record: a
//	x.ID = b; use(x.ID)          // update: b
//	l = append(l, c); use(l[i])  // mix: c, or an earlier element of l

// element visits the sources of an Element, and reports whether there are no others.
func (b *backward) element(v *Value) (complete bool) {
	switch n := v.Def(); {
	case n.Is(lineage.Received):
		v.Lost = true
		return false
	case n.Is(lineage.Yielded), n.Is(lineage.YieldedSecond):
		yields := b.yields(v.Ref)
		for _, r := range yields {
			b.visit(r, v.Path)
		}
		v.Lost = len(yields) == 0
		return !v.Lost
	default:
		b.visit(v.In(0), prepend(Step{Name: element + n.Text, At: v.Ref}, v.Path))
		return true
	}
}

// mix visits the inputs of a Mix, such as a literal, an append or a conversion, that hold the selected part.
// It reports whether there are no other sources.
func (b *backward) mix(v Value) (complete bool) {
	n := v.Def()
	switch {
	case n.Is(lineage.Copy):
		b.visit(v.In(len(n.In)-1), v.Path)
	case len(v.Path) == 0: // the whole Mix is an origin
		return false
	case n.Is(lineage.Record):
		b.record(v)
	case v.Path[0].isField(): // the forms below are lists, which have no fields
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

// update visits the assigned value of an Update if the path may select it, and the earlier state unless the path surely does.
func (b *backward) update(v Value) {
	if b.part(v.In(1), v.Path) {
		return
	}
	if b.promoted(v) {
		return
	}
	b.visit(v.In(0), v.Path)
}

// promoted handles an assignment and a path that name one field in two ways, with and without its embedded struct.
// It visits the assigned value if the path may select it, and reports whether the path surely does:
//
//	v.Base = b; use(v.ID)
//	v.ID = id;  use(v.Base.ID)
func (b *backward) promoted(update Value) (surely bool) {
	step, rest := update.Path[0], update.Path[1:]
	part := update.In(1)
	switch n := part.Def(); {
	case n.Is(lineage.Embedded):
		// The outer struct may declare the selected field itself, which then hides a promoted one.
		isShadowed := step.owner() != "" && step.owner() == part.In(0).Def().Key
		if isShadowed || !step.mayBePromoted(n) {
			return false
		}
		b.visit(part.In(1), update.Path)
		return n.Promotes(step.Name)
	case !step.embeds():
		return false
	case step.owner() == n.Key: // the assigned field belongs to the outer struct, and is not promoted
		return false
	case len(rest) == 0: // the outer struct stands for the embedded one
		b.visit(update.Ref, nil)
		return true
	}
	if b.part(part, rest) {
		return true
	}
	return b.promoted(Value{Ref: update.Ref, Path: rest}) // the embedded struct may embed another
}

// record visits the field or entry of a composite literal that a path selects.
// If the literal does not set it, the source is an embedded struct that may hold it, or else the zero value.
func (b *backward) record(v Value) {
	var embedded []int
	for _, in := range v.Def().In {
		if b.part(v.To(in), v.Path) {
			return
		}
		if n := v.To(in).Def(); n.Is(lineage.Embedded) && v.Path[0].mayBePromoted(n) {
			embedded = append(embedded, n.In[1])
		}
	}
	if embedded == nil {
		embedded = []int{0} // node 0 is a Zero
	}
	b.visitInputs(v.Ref, embedded, v.Path)
}

// part visits the value that is put into a field or entry, if a path may select that field or entry.
// It reports whether the path surely selects it.
func (b *backward) part(member Ref, path []Step) bool {
	if member.Def().Is(lineage.Embedded) {
		member = member.In(0)
	}
	value, key := member.In(0), member.In(1)
	if selectsKey := path[0].Name == element+lineage.MapKey; selectsKey { // k in for k := range m
		b.visit(key, path[1:]) // a constant key has no node, and is lost
		return false
	}
	may, surely := path[0].selects(member.Def())
	if may {
		b.visit(value, path[1:])
	}
	return surely
}
