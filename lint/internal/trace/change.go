package trace

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/link"
)

// This file decides whether a call may change a part of an operand. In the graph, an After node
// is the operand after the call. Here the field ID of the After is still that of the earlier order:
//
//	func (o *Order) Close() { o.State = "closed" }
//	order.Close(); use(order.ID)

// A change is the key of the cache of mayChange: an After node, and a field or element of its operand.
type change struct {
	after *lineage.Node
	part  Step
}

// mayChange reports whether the call of an After may change the part that a path leads into. The answer holds for all
// callers, so a walk need not enter each call of each method that leaves a field as it is. When in doubt, the answer
// is true, which only makes the walk enter the call.
func (t *Tracer) mayChange(after Value) bool {
	if isWholeOperand := len(after.Path) == 0; isWholeOperand {
		return true
	}
	first := after.Path[0]
	key := change{after.Def(), Step{Name: first.Name, Role: first.Role}}
	may, known := t.changes[key]
	if !known {
		s := changeSearch{Tracer: t, part: key.part, seen: map[*lineage.Node]bool{}}
		may = s.inCall(after.Frame.Declaration, key.after)
		t.changes[key] = may
	}
	if may {
		return true
	}
	// A field of an embedded struct can also be assigned under its promoted name.
	return first.embeds() && t.mayChange(Value{Ref: after.Ref, Path: after.Path[1:]})
}

// A changeSearch looks for an assignment to a part of an operand.
type changeSearch struct {
	*Tracer
	part Step
	seen map[*lineage.Node]bool
}

// inCall reports whether the call of an After may assign to the part. An unknown callee may.
func (s changeSearch) inCall(d *Declaration, after *lineage.Node) bool {
	call := after.In[1] // In[0] is the operand before the call
	if callsValue(&d.Graph[call]) || len(d.targets[call]) == 0 {
		return true
	}
	operand := after.Index
	return slices.ContainsFunc(d.targets[call], func(f *link.Func) bool {
		callee := s.Declaration(f.Key)
		if !callee.HasBody() {
			return true
		}
		param := callee.Find(lineage.Param, f.Key, operand)
		exit, changesOperand := callee.lookup(lineage.Exit, f.Key, operand) // only a changed operand has an Exit node
		return changesOperand && s.changesBetween(callee, param, exit)
	})
}

// changesBetween reports whether the part may differ between a parameter and a later state of that parameter.
func (s changeSearch) changesBetween(d *Declaration, param, state int) bool {
	n := &d.Graph[state]
	if state == param || s.seen[n] {
		return false
	}
	s.seen[n] = true
	changedBefore := func(earlier int) bool { return s.changesBetween(d, param, earlier) }
	switch n.Op {
	case lineage.Exit, lineage.Either, lineage.Default:
		return slices.ContainsFunc(n.In, changedBefore)
	case lineage.Update:
		earlier, assigned := n.In[0], &d.Graph[n.In[1]]
		return s.maySet(d, assigned) || changedBefore(earlier)
	case lineage.After:
		beforeCall := n.In[0]
		return s.inCall(d, n) || changedBefore(beforeCall)
	}
	return true // the operand has got another value as a whole, as in *o = other
}

// maySet reports whether the Part or Embedded of an Update may set the part.
func (s changeSearch) maySet(d *Declaration, assigned *lineage.Node) bool {
	if assigned.Is(lineage.Embedded) { // o.Base = b sets Base, and each field that Base promotes
		embeddedPart := &d.Graph[assigned.In[0]]
		return s.part.mayBePromoted(assigned) || s.part.Name == embeddedPart.Text
	}
	may, _ := s.part.selects(assigned) // a possible assignment counts like a sure one
	return may
}
