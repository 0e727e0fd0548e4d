package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file inspects the values that a write is given, for the rules that ask whether a repeat of the write does harm.

// rowQuery returns a query for the values of a row. It skips the search for stores, which matters only for keys.
func (t *Tracer) rowQuery() *query {
	q := t.newQuery()
	q.ignoresStores = true
	return q
}

// visitArguments evaluates the arguments of a write, so that their sources count as visited.
// It returns the write's call, or the zero Ref if the graph lacks that call.
func (q *query) visitArguments(e *link.Effect) trace.Ref {
	write, ok := q.Sink(e)
	if ok {
		for _, argument := range write.ChainArguments() {
			q.value(argument)
		}
	}
	return write
}

// readFromStoreOf reports whether a value may have been read from the table or cache of a write.
func (a origins) readFromStoreOf(write trace.Ref) bool {
	return slices.ContainsFunc(a, func(o Origin) bool { return o.isRead() && sameStore(o.readBy, write) })
}

// Accumulates reports whether a write stores a number that was read from its table, plus or minus
// an amount from elsewhere:
//
//	save(load(id).Balance + event.Amount)
func (t *Tracer) Accumulates(e *link.Effect) bool {
	q := t.rowQuery()
	write := q.visitArguments(e)
	var sums []trace.Ref
	for v := range q.values.Visited() {
		switch n := v.Def(); {
		case n.Is(lineage.Sum): // a + b or a - b
			sums = append(sums, v.Ref)
		case n.Op == lineage.Result && addsDecimals(v.Maker().Def()):
			sums = append(sums, v.Maker())
		}
	}
	return slices.ContainsFunc(sums, func(sum trace.Ref) bool {
		left, right := sum.In(0), sum.In(1) // for a.Add(b), the receiver and the argument
		old, amount := q.value(left), q.value(right)
		if !old.readFromStoreOf(write) { // the old value may stand on either side
			old, amount = amount, old
		}
		isFixedAmount := amount.allBelow(Stable) // a constant or a setting
		comesFromElsewhere := !isFixedAmount && !amount.readFromStoreOf(write)
		return old.readFromStoreOf(write) && comesFromElsewhere
	})
}

// addsDecimals reports whether a call is a.Add(b) or a.Sub(b) of a library's type other than a time.
func addsDecimals(call *lineage.Node) bool {
	pkg, name, _ := strings.Cut(call.Text, ".")
	addsOrSubtracts := name == "Add" || name == "Sub"
	return addsOrSubtracts && pkg != "time" && argumentCount(call) == 1
}

// Expressions returns the SQL fragments that a write is given through a library's function Expr,
// each after the column that it is assigned to, or after "" if that is not known:
//
//	db.Update("balance", gorm.Expr("balance + ?", amount))
func (t *Tracer) Expressions(e *link.Effect) (out [][2]string) {
	q := t.rowQuery()
	q.visitArguments(e)
	for v := range q.values.Visited() {
		if v.Def().Op != lineage.Result {
			continue
		}
		call := v.Maker()
		fragment := firstArgument(call).Def()
		if strings.HasSuffix(call.Def().Text, ".Expr") && fragment.Op == lineage.Const {
			out = append(out, [2]string{columnOf(v.Ref), fragment.Text})
		}
	}
	return out
}

// columnOf returns the column that a value is assigned to, or "":
//
//	map[string]any{"balance": value}
//	db.Update("balance", value)
func columnOf(value trace.Ref) string {
	const columnOperand, valueOperand = 1, 2 // of Update, whose operand 0 is the receiver
	// Nodes are in source order, so one pass meets the conversion of a value before the uses of that conversion.
	for node, n := range value.Frame.Graph {
		user := value.To(node)
		operand := slices.Index(n.In, value.Node) // -1 if the node does not use the value
		isUpdate := n.Op == lineage.Call && strings.Contains(n.Text, "Update")
		switch {
		case n.Op == lineage.Box && operand == 0: // go on with the value as an interface
			value = user
		case n.Op == lineage.Part && operand == 0: // the value of a map entry or field, whose name is Text
			return n.Text
		case isUpdate && operand == valueOperand && user.In(columnOperand).Def().Op == lineage.Const:
			return user.In(columnOperand).Def().Text
		}
	}
	return ""
}

// ReadsState reports whether the function of a write uses the field Status or State of a row
// that it has read from the table of that write.
func (t *Tracer) ReadsState(e *link.Effect) bool {
	write, ok := t.Sink(e)
	if !ok {
		return false
	}
	q := t.rowQuery()
	f := t.Root(e.Site.In)
	for node, n := range f.Graph {
		isState := n.Op == lineage.Field && (n.Text == "Status" || n.Text == "State")
		if isState && q.value(trace.Ref{Frame: f, Node: node}).readFromStoreOf(write) {
			return true
		}
	}
	return false
}

// SetsID reports whether the code sets the field ID of a written row to a value that a repeat has again.
func (t *Tracer) SetsID(e *link.Effect) bool {
	write, ok := t.Sink(e)
	if !ok {
		return false
	}
	q := t.rowQuery()
	hasStableID := slices.ContainsFunc(write.ChainArguments(), func(row trace.Ref) bool {
		id := q.values.Of(whole(row).Field("ID"))
		return id.isAlways(Stable)
	})
	return hasStableID && q.visitedAssignment("ID")
}

// isAlways reports whether a value has a kind on every path.
func (a origins) isAlways(kind Kind) bool { return a.has(kind) && len(a.ofKind(kind)) == len(a) }

// visitedAssignment reports whether the query has followed a field to a literal or an assignment that sets the field.
func (q *query) visitedAssignment(field string) bool {
	for v := range q.values.Visited() {
		setsField := func(in int) bool {
			n := v.To(in).Def()
			return n.Op == lineage.Part && n.Text == field
		}
		selectsField := v == whole(v.Ref).Field(field).Key() // the query has asked for exactly this field of the node
		if selectsField && slices.ContainsFunc(v.Def().In, setsField) {
			return true
		}
	}
	return false
}

// CountsRows reports whether a function on the way to a write asks how many rows a statement has changed.
func (t *Tracer) CountsRows(e *link.Effect) bool {
	isCount := func(n lineage.Node) bool {
		endsWith := func(name string) bool { return strings.HasSuffix(n.Text, name) }
		return endsWith("RowsAffected") || endsWith("UpsertedCount") || endsWith("LastInsertId")
	}
	return slices.ContainsFunc(append(e.Through(), e.Site.In), func(f *link.Func) bool {
		return slices.ContainsFunc(t.Declaration(f.Key).Graph, isCount)
	})
}
