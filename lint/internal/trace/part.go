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
	case n.Is(lineage.Received): // <-channel; the senders are not followed
		v.Lost = true
		return false
	case n.Is(lineage.Yielded), n.Is(lineage.YieldedSecond): // k or v in for k, v := range iterator
		yields := b.yields(v.Ref)
		for _, r := range yields {
			b.visit(r, v.Path)
		}
		v.Lost = len(yields) == 0
		return !v.Lost
	default: // list[i], or a variable of a range loop
		collection, index := v.In(0), n.Text
		b.visit(collection, prepend(Step{Name: element + index, At: v.Ref}, v.Path))
		return true
	}
}

// mix visits the inputs of a Mix, such as a literal, an append or a conversion, that hold the selected part.
// It reports whether there are no other sources.
func (b *backward) mix(v Value) (complete bool) {
	n := v.Def()
	switch {
	case n.Is(lineage.Copy): // T(x), copy(dst, x)
		copied := v.In(len(n.In) - 1)
		b.visit(copied, v.Path)
		return true
	case len(v.Path) == 0: // the whole Mix is an origin
		return false
	case n.Is(lineage.Record): // T{ID: a}
		b.record(v)
		return true
	case v.Path[0].isField(): // the other forms have no fields
		return false
	}
	return b.listElements(v)
}

// listElements visits all elements of a Mix, because a path does not tell one index from another.
// The path must start with an element. The result is false if the Mix is no list.
func (b *backward) listElements(v Value) (complete bool) {
	inElement := v.Path[1:]
	switch n := v.Def(); {
	case n.Is(lineage.List): // []T{a, b}
		b.visitInputs(v.Ref, n.In, inElement)
	case n.Is(lineage.Appended): // append(list, a, b)
		list, added := v.In(0), n.In[1:]
		b.visit(list, v.Path)
		b.visitInputs(v.Ref, added, inElement)
	case n.Is(lineage.Joined): // append(list, more...)
		b.visitInputs(v.Ref, n.In, v.Path)
	default:
		return false
	}
	return true
}

// update visits the sources of a part of x after x.f = v. The source of x.f is v, and that of x.g is the earlier x.g.
// If the path may or may not select the assigned part, as after m[k] = v, both are sources.
func (b *backward) update(v Value) {
	earlier, assigned := v.In(0), v.In(1)
	if surely := b.part(assigned, v.Path); surely {
		return
	}
	if surely := b.promoted(v); surely {
		return
	}
	b.visit(earlier, v.Path)
}

// promoted handles an assignment and a path that name one field in two ways, with and without its embedded struct.
// It visits the assigned value if the path may select it, and reports whether the path surely does:
//
//	v.Base = b; use(v.ID)
//	v.ID = id;  use(v.Base.ID)
func (b *backward) promoted(update Value) (surely bool) {
	step, rest := update.Path[0], update.Path[1:]
	assigned := update.In(1)
	if assigned.Def().Is(lineage.Embedded) {
		return b.promotedFrom(assigned, update.Path)
	}
	if !step.embeds() { // neither the assignment nor the path names an embedded struct
		return false
	}
	assignedOwner := assigned.Def().Key
	if assignedOwner == step.owner() { // the assigned field belongs to the outer struct, and is not promoted
		return false
	}
	if len(rest) == 0 { // use(v.Base): the outer struct stands for the embedded one
		b.visit(update.Ref, nil)
		return true
	}
	if b.part(assigned, rest) {
		return true
	}
	return b.promoted(Value{Ref: update.Ref, Path: rest}) // the embedded struct may embed another
}

// promotedFrom is [backward.promoted] for an assignment to the embedded struct itself: v.Base = b; use(v.ID).
func (b *backward) promotedFrom(embedded Ref, path []Step) (surely bool) {
	step := path[0]
	part, value := embedded.In(0), embedded.In(1)
	outerStruct := part.Def().Key
	// The outer struct may declare the selected field itself, which then hides a promoted one.
	isShadowed := step.owner() != "" && step.owner() == outerStruct
	if isShadowed || !step.mayBePromoted(embedded.Def()) {
		return false
	}
	b.visit(value, path)
	return embedded.Def().Promotes(step.Name)
}

// record visits the field or entry of a composite literal that a path selects.
// If the literal does not set it, the source is an embedded struct that may hold it, or else the zero value.
func (b *backward) record(v Value) {
	var embedded []int
	for _, in := range v.Def().In {
		if surely := b.part(v.To(in), v.Path); surely {
			return
		}
		if n := v.To(in).Def(); n.Is(lineage.Embedded) && v.Path[0].mayBePromoted(n) {
			embeddedValue := n.In[1]
			embedded = append(embedded, embeddedValue)
		}
	}
	if len(embedded) == 0 {
		b.visit(v.To(0), v.Path) // node 0 is a Zero
		return
	}
	b.visitInputs(v.Ref, embedded, v.Path)
}

// part visits the value that is put into a field or entry, if a path may select that field or entry.
// It reports whether the path surely selects it.
func (b *backward) part(member Ref, path []Step) (surely bool) {
	if member.Def().Is(lineage.Embedded) {
		member = member.In(0) // the Part for the embedded field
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
