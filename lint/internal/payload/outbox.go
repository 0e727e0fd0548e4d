package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// outboxes notes what is inserted into a team's own outbox tables.
func (c *collector) outboxes(p *link.Program) {
	seen := map[trace.Ref]bool{}
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		for _, s := range f.Sites {
			if f.Generated && !f.Dependency || !slices.ContainsFunc(s.Effects, provenance.InsertsEvent) && !insertsItself(s) {
				continue
			}
			call, ok := c.CallAt(s)
			isPublish := kindOf(call) == gotype.Publishes || kindOf(call) == gotype.Sends
			if ok && !seen[call] && !isPublish && c.packages[call.Frame.Func.Key].Payloads != nil {
				seen[call] = true
				c.search(func(q query) trace.Value { return q.inserted(call, s) })
			}
		}
	}
}

// insertsItself reports whether a site asks the generated model of an outbox's row to insert itself.
func insertsItself(s *link.Site) bool {
	return slices.ContainsFunc(s.Targets, func(t link.Target) bool {
		model, method, _ := strings.Cut(strings.ToLower(t.Name), ".")
		inserts := strings.HasPrefix(method, "insert") || strings.HasPrefix(method, "upsert")
		return t.Generated && !t.Dependency && inserts && strings.Contains(model, "outbox")
	})
}

// A cell is a value in a row, with the name of its column or field if that is known.
type cell struct {
	trace.Value
	column string // lower case, without underscores
}

func columnName(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

func (c cell) mentions(words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(c.column, word) })
}

// isAside reports whether a column is named for something other than the event or its name.
func (c cell) isAside() bool {
	return c.mentions("header", "meta", "trace", "context", "attribute", "status", "state", "aggregate", "entity") || strings.HasSuffix(c.column, "id")
}

func (c cell) isBody() bool { return c.mentions("payload", "body", "data", "content") && !c.isAside() }

// A row is what an insert is given.
type row struct {
	bodies []cell // encoded, or in a column that is named for the payload
	others []cell
	open   []cell // that a further caller would tell
	seen   map[trace.Ref]bool
}

// inserted notes the event in a row of an outbox, unless a further caller must tell.
func (q query) inserted(call trace.Ref, s *link.Site) (waits trace.Value) {
	r := row{seen: map[trace.Ref]bool{}}
	e := exit{at: call}
	statement, hasText := provenance.StatementOf(s, "insert")
	columns := map[int]string{}
	for _, column := range statement.Columns() {
		name := cell{column: columnName(column.Name)}
		if columns[column.Argument] = name.column; column.Constant != "" && !name.isAside() {
			e.names = append(e.names, column.Constant)
		}
	}
	for i := 0; call.Argument(i).Frame != nil; i++ {
		if i >= len(s.Args) || !s.Args[i].Tx {
			q.gather(&r, cell{whole(call.Argument(i)), columns[i]})
		}
	}
	if isBuilder := call.In(0).Def().Op == lineage.Result && !hasText; isBuilder || insertsItself(s) {
		q.gather(&r, cell{Value: whole(call.In(0))})
	}
	if named := slices.DeleteFunc(slices.Clone(r.bodies), func(c cell) bool { return !c.isBody() }); len(named) > 0 {
		r.bodies = named
	}
	if len(r.bodies) == 0 && len(r.open) > 0 {
		return r.open[0].Value
	}
	if len(r.bodies) == 0 {
		root := query{q.collector, q.Walk}
		root.note(codefacts.Payload{Message: true, Unknown: "no argument of the insert into the outbox comes from json.Marshal"}, call)
	}
	namesEvent := func(c cell) bool { return c.mentions("type", "name", "event", "kind") }
	for _, first := range []bool{true, false} {
		for _, c := range slices.Concat(r.others, r.open) {
			if namesEvent(c) != first {
				continue
			}
			if namesEvent(c) || c.mentions("topic", "subject", "routing", "destination", "channel", "queue", "stream") {
				e.topics = append(e.topics, c.Value)
			} else if name, _ := text(q.walk, c.Value, 0); name != "" && len(name) < maxName {
				e.names = append(e.names, name)
			}
		}
	}
	for _, body := range r.bodies {
		e.body, e.encodes = body.Value, hasText
		if waits = q.published(e); waits.Open {
			return waits
		}
	}
	return waits
}

// maxName is the length from which a constant is a statement rather than a name.
const maxName = 80

// maxCells bounds the values that one insert is searched for.
const maxCells = 200

// gather adds a value to a row, or the parts of a struct, a list or a builder.
func (q query) gather(r *row, c cell) {
	if c.isAside() || c.Def().Holds == lineage.Context || len(r.seen) > maxCells {
		return
	}
	all := contents(q.walk, c.Value)
	if c.isBody() || slices.ContainsFunc(all, func(v trace.Value) bool { _, ok := encoded(v); return ok }) {
		r.bodies = append(r.bodies, c)
		return
	}
	if waits := firstOpen(all...); waits.Open {
		r.open = append(r.open, cell{waits, c.column})
		return
	}
	if c.column != "" || only(all).Is(lineage.Const) {
		r.others = append(r.others, c)
	}
	for _, origin := range all {
		if len(origin.Path) == 0 && !r.seen[origin.Ref] {
			r.seen[origin.Ref] = true
			q.gatherParts(r, origin, c)
		}
	}
}

// gatherParts adds the parts of an origin of a cell.
func (q query) gatherParts(r *row, origin trace.Value, c cell) {
	field := func(part trace.Ref) {
		if n := part.Def(); n.Is(lineage.Embedded) {
			q.gather(r, cell{Value: whole(part.In(1))})
		} else if !slices.ContainsFunc(r.bodies, func(body cell) bool { return body.column == columnName(n.Text) }) {
			q.gather(r, cell{c.Field(n.Text), columnName(n.Text)})
		}
	}
	switch n, call := origin.Def(), origin.Maker(); {
	case n.Op == lineage.Update:
		field(origin.In(1))
		for _, before := range contents(q.walk, whole(origin.In(0))) {
			if before.Open {
				r.open = append(r.open, cell{Value: before})
			} else if !r.seen[before.Ref] {
				r.seen[before.Ref] = true
				q.gatherParts(r, before, c)
			}
		}
	case n.Is(lineage.Record):
		for i := range n.In {
			field(origin.In(i))
		}
	case n.Is(lineage.List), n.Is(lineage.Appended), n.Is(lineage.Joined):
		for i := range n.In {
			q.gather(r, cell{Value: whole(origin.In(i))})
		}
	case n.Op == lineage.Result && c.column == "":
		column, isSetter := strings.CutPrefix(call.Def().Name(), "Set")
		if !isSetter {
			column = ""
		}
		if call.In(0).Def().Op == lineage.Result {
			q.gather(r, cell{Value: whole(call.In(0))})
		}
		for i := 0; call.Argument(i).Frame != nil; i++ {
			q.gather(r, cell{whole(call.Argument(i)), columnName(column)})
		}
	}
}
