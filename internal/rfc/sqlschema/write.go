package sqlschema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Rehearsal says what stands against statements that must write a row each time they run.
// Each field holds the first reason, or "".
type Rehearsal struct {
	Refused string // PostgreSQL refuses a run
	Doubt   string // a run may fail, or write nothing
}

// Rehearse checks statements that run again and again, such as a heartbeat, against the schema.
func (s *Schema) Rehearse(text string) Rehearsal {
	p := parseSQL(s.cache, text)
	r := rehearser{applier: applier{Schema: s}, Rehearsal: Rehearsal{Refused: p.Error}}
	for _, raw := range p.Tree.list("stmts") {
		kind, n := raw.get("stmt").unwrap()
		switch t := r.lookup(n.get("relation")); {
		case n["withClause"] != nil || kind != "SelectStmt" && t == nil:
			r.doubt("a statement is not understood")
		case kind == "SelectStmt":
			r.row(n)
		case kind == "InsertStmt":
			r.insert(t, n)
		case kind == "UpdateStmt":
			r.update(t, n)
			if !s.filled[strings.ToLower(t.Name)] || slices.Contains(r.emptied, t) {
				r.doubt("table %s may have no row to update", t.Name)
			}
		case kind != "DeleteStmt":
			r.doubt("a statement is not understood")
		case n["whereClause"] == nil:
			r.emptied = append(r.emptied, t)
		}
	}
	return r.Rehearsal
}

type rehearser struct {
	applier
	Rehearsal
	emptied []*Table // by an earlier statement of the run
}

func (r *rehearser) fail(format string, args ...any) {
	r.Refused = cmp.Or(r.Refused, fmt.Sprintf(format, args...))
}

func (r *rehearser) doubt(format string, args ...any) {
	r.Doubt = cmp.Or(r.Doubt, fmt.Sprintf(format, args...))
}

// row returns the expressions of a query that gives exactly one row, and whether the query does.
func (r *rehearser) row(query node) (values []node, ok bool) {
	for key := range query {
		if !slices.Contains([]string{"targetList", "valuesLists", "limitOption", "op"}, key) || len(query.list("valuesLists")) > 1 {
			r.doubt("a query may give no row, or several")
			return nil, false
		}
	}
	for _, row := range query.list("valuesLists") {
		values = row.get("List").list("items")
	}
	for _, target := range query.list("targetList") {
		values = append(values, target.get("ResTarget", "val"))
	}
	return values, true
}

func (r *rehearser) insert(t *Table, n node) {
	values, ok := r.row(n.get("selectStmt", "SelectStmt"))
	if !ok {
		return
	}
	var names []string
	for _, column := range n.list("cols") {
		names = append(names, column.get("ResTarget").text("name"))
	}
	if names == nil {
		for _, c := range t.Columns[:min(len(values), len(t.Columns))] {
			names = append(names, c.Name)
		}
	}
	if len(names) != len(values) {
		r.fail("it has %d values for %d columns", len(values), len(names))
		return
	}
	row := map[string]value{}
	for i, name := range names {
		if _, twice := row[name]; twice {
			r.fail("it names column %s twice", name)
		}
		row[name] = r.assign(t, name, values[i], nil)
	}
	for _, c := range t.Columns {
		if _, given := row[c.Name]; !given {
			row[c.Name] = r.assign(t, c.Name, node{"SetToDefault": nil}, nil)
		}
	}
	if len(t.checks) > 0 {
		r.doubt("constraint %s is not evaluated", t.checks[0])
	}
	if conflict := n.get("onConflictClause"); conflict != nil {
		r.upsert(t, conflict)
		return
	}
	for _, k := range t.Keys {
		if !slices.Contains(r.emptied, t) && !slices.ContainsFunc(k.Columns, func(name string) bool { return !row[name].constant }) {
			r.fail("its second run repeats the values of key %s", k.Name)
		}
	}
}

func (r *rehearser) upsert(t *Table, conflict node) {
	var columns []string
	for _, element := range conflict.get("infer").list("indexElems") {
		columns = append(columns, element.get("IndexElem").text("name"))
	}
	slices.Sort(columns)
	if !slices.ContainsFunc(t.Keys, func(k *Key) bool {
		return !k.Deferrable && (k.Name == conflict.get("infer").text("conname") ||
			slices.Equal(slices.Sorted(slices.Values(k.Columns)), columns) && (!k.Partial || conflict.get("infer", "whereClause") != nil))
	}) {
		r.fail("no unique key of table %s matches ON CONFLICT", t.Name)
	}
	r.update(t, conflict)
}

func (r *rehearser) update(t *Table, n node) {
	for _, target := range n.list("targetList") {
		r.assign(t, target.get("ResTarget").text("name"), target.get("ResTarget", "val"), t)
	}
	if n["whereClause"] != nil || n["fromClause"] != nil {
		r.doubt("the condition of the update may match no row")
	}
}

// assign checks and returns the value that a column gets. The expression may read the columns of scope.
func (r *rehearser) assign(t *Table, name string, expression node, scope *Table) value {
	c, v := t.Column(name), valueOf(scope, expression)
	switch kind, _ := expression.unwrap(); {
	case c == nil:
		r.fail("table %s has no column %s", t.Name, name)
		return v
	case kind == "SetToDefault":
		v = c.fallback
	case c.Generated || c.Always:
		r.fail("column %s is generated", name)
	case v.kind != "" && !v.fits(c):
		r.doubt("the value for column %s may not be of its type", name)
	}
	if v.kind == "" && c.NotNull {
		r.fail("column %s is NOT NULL and gets no value", name)
	}
	return v
}
