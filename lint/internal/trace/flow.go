package trace

import (
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
)

// This file says what one node does with a traced value v that lies in one of its inputs, for [Walk.Uses].
// The path of v grows when v is put into a struct or a list, and shrinks when v is taken out.
// If a node may or may not hold v, the node is taken to hold v, so that no use is missed.

// A flow is the outcome for a traced value at a node.
type flow int

const (
	carried  flow = iota // the node holds the value, so the trace goes on to the node's users
	dropped              // the node neither holds the value nor counts as a use
	consumed             // the node is a use at which the trace ends
)

// flowThrough returns the outcome at a node that is no Call, Return or Exit.
// For the outcome carried, it also returns the path of the value within the node.
func flowThrough(u Use) (flow, []Step) {
	switch n := u.Def(); n.Op {
	case lineage.Func:
		if funcKey := n.Text; naming.IsLiteral(funcKey) { // the literal's body is in this graph, and has its own uses
			return dropped, nil
		}
		return consumed, nil // the method value v.M
	case lineage.Store: // global = v, or channel <- v
		return consumed, nil
	case lineage.Field, lineage.Element:
		return flowThroughSelection(u)
	case lineage.Part:
		return flowThroughPart(u)
	case lineage.Update:
		return flowThroughUpdate(u)
	case lineage.Mix:
		return flowThroughMix(u)
	}
	return carried, u.Path // such as a join of branches, or a conversion to an interface
}

// flowThroughSelection handles x.f and x[i], where x holds the value.
func flowThroughSelection(u Use) (flow, []Step) {
	if selectsPartOfValue := len(u.Path) == 0; selectsPartOfValue { // v.f
		return consumed, nil
	}
	holder, rest := u.Path[0], u.Path[1:]
	if n := u.Def(); n.Op == lineage.Field && holder.isField() {
		if selected := n.Text; selected != holder.Name { // x.Name after x := T{ID: v}
			return dropped, nil
		}
	}
	return carried, rest
}

// flowThroughPart handles a field or an entry that is set, as in T{ID: v} or m[k] = v.
func flowThroughPart(u Use) (flow, []Step) {
	if isKey := u.Operand > 0; isKey { // m[v] = x
		return consumed, nil
	}
	part := u.Def()
	if hasComputedName(part) {
		return carried, prepend(Step{Name: element}, u.Path)
	}
	name := part.Text
	return carried, prepend(Step{Name: name}, u.Path)
}

// flowThroughUpdate handles x.f = y. The value lies in the earlier x, or in the Part for f.
func flowThroughUpdate(u Use) (flow, []Step) {
	inEarlierState := u.Operand == 0
	assignedPart := u.In(1)
	inAssignedField := len(u.Path) > 0 && u.Path[0].Name == assignedPart.Def().Text
	if inEarlierState && inAssignedField { // x := T{ID: v}; x.ID = other
		return dropped, nil
	}
	return carried, u.Path
}

// flowThroughMix handles a literal, a conversion, an operator, a built-in function or a writer.
func flowThroughMix(u Use) (flow, []Step) {
	n := u.Def()
	isFirstInput := u.Operand == 0
	isLastInput := u.Operand == len(n.In)-1
	switch {
	case n.Is(lineage.List), n.Is(lineage.Appended) && !isFirstInput: // []T{v}, append(list, v)
		return carried, prepend(Step{Name: element}, u.Path)
	case n.Is(lineage.Written): // w after w.Write(v); the call itself is the use
		return dropped, nil
	case n.Is(lineage.Copy) && !isLastInput: // copy(v, source) overwrites v
		return dropped, nil
	case n.Is(lineage.Blend), n.Is(lineage.Concat), n.Is(lineage.Sum), n.Is(lineage.Ordered): // len(v), v + "s", v + 1, v < 1
		return consumed, nil
	}
	return carried, u.Path // []byte(v), append(v, x), or a struct literal, whose Part has extended the path already
}
