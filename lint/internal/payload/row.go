package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file splits the arguments of an insert into the cells of a row. An argument may be
// a single value, a model struct, a list or a chain of builder calls.

// A cell is a value in a row.
type cell struct {
	trace.Value
	column column
}

// A row holds the cells of one insert.
type row struct {
	bodies   []cell   // the cells that come from json.Marshal, or whose column has a name such as payload
	others   []cell   // the remaining cells that are constants or have a column name
	open     []cell   // the cells that come from a parameter whose caller is not chosen yet
	literals []string // the constants in the SQL text, apart from metadata
	hasSQL   bool     // the text of the statement is known
}

// likelyBodies returns the bodies in columns that are named for the payload, or else all bodies.
func (r *row) likelyBodies() []cell {
	named := slices.DeleteFunc(slices.Clone(r.bodies), func(c cell) bool { return !c.column.isBody() })
	if len(named) > 0 {
		return named
	}
	return r.bodies
}

// A rowReader fills a row.
type rowReader struct {
	row
	walk    trace.Walk
	visited map[trace.Ref]bool // the structs, lists and calls that have been split already
}

// maxOrigins bounds the origins that one row is read from.
const maxOrigins = 200

// readRow returns the cells of an insert.
func (q query) readRow(call trace.Ref, site *link.Site) *row {
	r := rowReader{walk: q.walk, visited: map[trace.Ref]bool{}}
	columnOfArgument := r.readStatement(site)
	for i := 0; isNode(call.Argument(i)); i++ {
		isTransaction := i < len(site.Args) && site.Args[i].Tx
		if !isTransaction {
			r.add(cell{valueOf(call.Argument(i)), columnOfArgument[i]})
		}
	}
	receiver := call.In(0)
	isBuilder := receiver.Def().Op == lineage.Result && !r.hasSQL
	if isBuilder || isModelInsert(site) { // the receiver holds the row: Create().SetTopic(t).Save(ctx), row.Insert(ctx, tx)
		r.addUnnamed(receiver)
	}
	return &r.row
}

// readStatement adds the literals of a site's SQL text, and returns the column of each argument.
func (r *rowReader) readStatement(site *link.Site) map[int]column {
	statement, hasSQL := provenance.StatementOf(site, "insert")
	r.hasSQL = hasSQL
	columnOfArgument := map[int]column{}
	for _, inserted := range statement.Columns() {
		name := columnNamed(inserted.Name)
		columnOfArgument[inserted.Argument] = name
		if inserted.Constant != "" && !name.isMetadata() {
			r.literals = append(r.literals, inserted.Constant)
		}
	}
	return columnOfArgument
}

func (r *rowReader) addUnnamed(node trace.Ref) { r.add(cell{Value: valueOf(node)}) }

// add sorts a cell into bodies, open or others. If the value is a struct, a list or
// a builder chain, add also adds the parts of the value as cells.
func (r *rowReader) add(c cell) {
	isIrrelevant := c.column.isMetadata() || c.Def().Holds == lineage.Context
	if isIrrelevant || len(r.visited) > maxOrigins {
		return
	}
	all := contentOrigins(r.walk, c.Value)
	if c.column.isBody() || slices.ContainsFunc(all, isMarshalled) {
		r.bodies = append(r.bodies, c)
		return
	}
	if pending := firstOpen(all...); pending.Open {
		r.open = append(r.open, cell{pending, c.column})
		return
	}
	if c.column != "" || isConstant(single(all)) {
		r.others = append(r.others, c)
	}
	for _, origin := range all {
		if isWhole(origin) {
			r.addParts(origin, c)
		}
	}
}

func isMarshalled(origin trace.Value) bool {
	_, isJSON := marshalledValue(origin)
	return isJSON
}

// addParts adds the fields, the elements or the builder's arguments that an origin of a cell is made of.
func (r *rowReader) addParts(origin trace.Value, whole cell) {
	if r.visited[origin.Ref] {
		return
	}
	r.visited[origin.Ref] = true
	switch n := origin.Def(); {
	case n.Op == lineage.Update: // row.Topic = topic
		r.addField(assignedPart(origin.Ref), whole)
		r.addEarlierParts(beforeAssignment(origin.Ref), whole)
	case n.Is(lineage.Record): // Row{Topic: topic}
		for i := range n.In {
			r.addField(origin.In(i), whole)
		}
	case n.Is(lineage.List), n.Is(lineage.Appended), n.Is(lineage.Joined): // []any{topic, body}
		for i := range n.In {
			r.addUnnamed(origin.In(i))
		}
	case n.Op == lineage.Result && whole.column == "": // a call's result that belongs to no column may be a builder
		r.addBuilderCall(origin.Maker())
	}
}

// addField adds the field of a struct that a Part node sets, unless that field is a body already.
func (r *rowReader) addField(part trace.Ref, whole cell) {
	n := part.Def()
	if n.Is(lineage.Embedded) {
		embeddedStruct := part.In(1)
		r.addUnnamed(embeddedStruct)
		return
	}
	fieldName := n.Text
	name := columnNamed(fieldName)
	isAdded := slices.ContainsFunc(r.bodies, func(body cell) bool { return body.column == name })
	if !isAdded {
		r.add(cell{whole.Field(fieldName), name})
	}
}

// addEarlierParts adds the parts that a struct had before an assignment to one of its fields.
func (r *rowReader) addEarlierParts(before trace.Ref, whole cell) {
	for _, origin := range contentOrigins(r.walk, valueOf(before)) {
		if origin.Open {
			r.open = append(r.open, cell{Value: origin})
		} else {
			r.addParts(origin, whole)
		}
	}
}

// addBuilderCall adds the arguments of a chain of calls. A setter names its column:
//
//	client.Outbox.Create().SetTopic(topic).SetPayload(body)
func (r *rowReader) addBuilderCall(call trace.Ref) {
	var name column
	if field, isSetter := strings.CutPrefix(call.Def().Name(), "Set"); isSetter {
		name = columnNamed(field)
	}
	if receiver := call.In(0); receiver.Def().Op == lineage.Result {
		r.addUnnamed(receiver)
	}
	for i := 0; isNode(call.Argument(i)); i++ {
		r.add(cell{valueOf(call.Argument(i)), name})
	}
}
