package flow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// table returns the table or collection of a call, or "".
func (g *graph) table(c *call) string {
	operands := []*syntax.Node{c.receiver}
	for n := c.receiver; n != nil; n = n.Value {
		if n.Text == "objects" { // the manager in Order.objects.filter() may be shared among models
			operands[0] = n.Value
		}
	}
	for i, arg := range c.args {
		if i == 0 && !arg.Is(syntax.Keyword) || arg.Text == "TableName" {
			operands = append(operands, arg)
		}
	}
	return cmp.Or(g.collection(c), g.modelTable(operands...), g.outboxTable(operands...))
}

// modelTable returns the table of the first expression that stands for exactly one class, or "".
func (g *graph) modelTable(expressions ...*syntax.Node) string {
	for _, n := range expressions {
		if classes := g.scopesOf(n, resolve.Class, resolve.Instance, resolve.Library); len(classes) == 1 {
			return g.classTable(classes[0])
		}
	}
	return ""
}

// classTable returns the table of a model, or of the model that a class such as OrderSerializer is named after.
func (r *reader) classTable(class *resolve.Scope) string {
	if class == nil {
		return ""
	}
	table := snakeCase(class.Node.Text)
	for _, role := range []string{"_serializer", "_view_set", "_view", "_admin", "_manager", "_query_set", "_repository"} {
		table = strings.TrimSuffix(table, role)
	}
	for _, statement := range class.Node.Body {
		statement.Walk(func(n *syntax.Node) bool {
			if n.Is(syntax.Assign) && n.Value.Is(syntax.String) && slices.Contains([]string{"__tablename__", "db_table"}, n.Args[0].Text) {
				table = strings.ToLower(n.Value.Text)
			}
			return n.Is(syntax.Class) // Django's Meta
		})
	}
	if isOutboxName(class.Node.Text) && !slices.Contains(r.Outboxes, table) {
		r.Outboxes = append(r.Outboxes, table)
	}
	return table
}

// isMapped reports whether SQLAlchemy maps a class to a table.
func (r *reader) isMapped(class *resolve.Scope) bool {
	isTableOption := func(n *syntax.Node) bool { return n.Is(syntax.Keyword) && n.Text == "table" } // of SQLModel
	return slices.ContainsFunc(class.Node.Args, isTableOption) || slices.ContainsFunc(r.names.Ancestors(class), func(base resolve.Value) bool {
		return strings.Contains(base.Path, "sqlalchemy") && (strings.HasSuffix(base.Path, ".Model") || strings.Contains(strings.ToLower(base.Path), "declarative"))
	})
}

// addRelations records the many-to-many fields of a Django model, and the reverse side of its foreign keys.
func (r *reader) addRelations(class *resolve.Scope) {
	for _, n := range class.Node.Body {
		if !n.Is(syntax.Assign) || !n.Value.Is(syntax.Call) {
			continue
		}
		if n.Value.Value.Text == "ManyToManyField" {
			r.relations[n.Args[0].Text] = true
		}
		for _, option := range n.Value.Args {
			if option.Is(syntax.Keyword) && option.Text == "related_name" {
				r.relations[option.Value.Text] = true
			}
		}
	}
}

// collection returns the name in a receiver such as db["orders"], db.orders or dynamodb.Table("orders"), or "".
func (g *graph) collection(c *call) string {
	e := g.origin(c.receiver)
	if e.Node.Is(syntax.Call) && e.Node.Value.Is(syntax.Attribute) && e.Node.Value.Text == "document" { // of a collection in Firestore
		e = g.follow(resolve.Expression{Scope: e.Scope, Node: e.Node.Value.Value})
	}
	switch n := e.Node; {
	case n.Is(syntax.Attribute) && n.Text != "reference" && slices.ContainsFunc(c.paths, func(path string) bool { return strings.Contains(path, "Client()") }):
		return strings.ToLower(n.Text)
	case (n.Is(syntax.Subscript) || n.Is(syntax.Call) && slices.Contains([]string{"Table", "get_collection", "collection"}, n.Value.Text)) && len(n.Args) > 0:
		if name := g.follow(resolve.Expression{Scope: e.Scope, Node: n.Args[0]}).Node; name.Is(syntax.String) {
			return strings.ToLower(name.Text)
		}
	}
	return ""
}

// outboxTable returns "outbox" if a part of an expression, or of its origin, is named for an outbox, and else "".
func (g *graph) outboxTable(expressions ...*syntax.Node) string {
	namesOutbox := func(n *syntax.Node) bool { return isOutboxName(n.Text) }
	for _, n := range expressions {
		if contains(n, namesOutbox) || contains(g.origin(n).Node, namesOutbox) {
			return "outbox"
		}
	}
	return ""
}

func isOutboxName(name string) bool { return strings.Contains(strings.ToLower(name), "outbox") }
