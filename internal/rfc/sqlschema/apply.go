package sqlschema

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// An applier applies the statements of one file.
type applier struct {
	*Schema
	at          evctl.Position // of the current statement
	searchPath  string         // its first schema; "" is the default
	pinned      bool           // the text is in no file, so the position does not move
	duplicates  int            // statements so far that would create what exists
	handled     bool           // a DO block guards the statement, or catches its error
	begun       bool           // a transaction is open
	uncommitted []string       // the statements since the last commit
}

func (a *applier) unknown(text string, all bool, why string) {
	a.gaps = append(a.gaps, gap{Problem: Problem{a.at, why}, text: strings.ToLower(text), all: all})
}

func (a *applier) statement(stmt node, text string) {
	a.uncommitted = append(a.uncommitted, text)
	switch kind, n := stmt.unwrap(); kind {
	case "CreateStmt":
		a.createTable(n)
	case "CreateTableAsStmt":
		a.unknown(n.get("into", "rel").text("relname"), false, "the columns come from a query")
	case "ViewStmt":
		a.unknown(n.get("view").text("relname"), false, "it is a view")
		a.views[&Table{Name: n.get("view").text("relname")}] = strings.ToLower(text)
	case "CreateSchemaStmt":
		inner := *a
		inner.searchPath = n.text("schemaname")
		for _, element := range n.list("schemaElts") {
			inner.statement(element, text)
		}
	case "AlterTableStmt":
		if n.text("objtype") != "OBJECT_TABLE" {
			return
		}
		for _, t := range a.family(a.existing(n.get("relation"), n.flag("missing_ok"))) {
			a.alterTable(t, n.list("cmds"))
		}
	case "IndexStmt":
		if n.flag("unique") {
			a.createIndex(n)
		}
	case "RenameStmt":
		a.rename(n)
	case "AlterObjectSchemaStmt":
		if t := a.lookup(n.get("relation")); t != nil {
			t.Schema = n.text("newschema")
		}
		for _, r := range a.routinesOf(n.get("object")) {
			r.schema = n.text("newschema")
		}
	case "DropStmt":
		for _, object := range n.list("objects") {
			a.drop(n.text("removeType"), object)
			if typ := lastName(object.get("TypeName"), "names"); typ != "" && n.text("behavior") == "DROP_CASCADE" {
				a.dropType(typ)
			}
		}
	case "CreatePublicationStmt", "AlterPublicationStmt":
		a.publish(n, kind == "CreatePublicationStmt")
	case "VariableSetStmt":
		if n.text("name") == "search_path" {
			a.searchPath = ""
			for _, arg := range n.list("args") {
				if name := arg.get("A_Const", "sval").text("sval"); name != "$user" && !isTemplate(name) {
					a.searchPath = cmp.Or(a.searchPath, name)
				}
			}
		}
	case "DoStmt":
		a.block(text)
	case "CreateFunctionStmt":
		a.define(n, text)
		if changesSchema(text) {
			a.dynamic(text, "a function changes the schema, and calls are not followed")
		}
		a.passing[lastName(n, "funcname")] = returnsNewRow(text)
	case "CreateTrigStmt":
		a.createTrigger(n)
	case "RuleStmt":
		a.keep(routine{schema: "rule"}, removals(tokensOf(text), false, 0))
		if n.flag("instead") {
			a.unknown(n.get("relation").text("relname"), false, "a rule replaces statements on it")
		}
	case "TransactionStmt":
		a.transaction(n.text("kind"))
	case "TruncateStmt":
		for _, relation := range n.list("relations") {
			delete(a.filled, strings.ToLower(relation.get("RangeVar").text("relname")))
		}
	case "DropOwnedStmt":
		a.unknown("", true, "DROP OWNED drops whatever a role owns")
	case "SelectStmt", "InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt", "CopyStmt", "CallStmt": // a routine is judged where it is defined
	default:
		if !slices.Contains(strings.Fields(harmless), strings.TrimSuffix(kind, "Stmt")) {
			a.unknown(text, false, "the effect of the statement is not known")
		}
	}
}

// harmless are the statements that change no column, key or publication, and divert no row.
const harmless = `Grant GrantRole AlterDefaultPrivileges AlterOwner ReassignOwned CreateRole AlterRole AlterRoleSet DropRole
	Comment SecLabel CreatePolicy AlterPolicy CreateSeq AlterSeq CreateEnum AlterEnum CompositeType CreateRange CreateDomain AlterDomain
	Define CreateCast AlterFunction CreateExtension AlterExtension CreateStats AlterStats Createdb AlterDatabase AlterDatabaseSet AlterSystem
	Vacuum Reindex Cluster RefreshMatView Lock ConstraintsSet Notify Listen VariableShow CheckPoint`

// dropType leaves unknown the tables that lose a column with a type.
func (a *applier) dropType(name string) {
	for _, t := range a.Tables {
		if slices.ContainsFunc(t.Columns, func(c *Column) bool { return strings.TrimRight(c.typ, "[]") == name }) {
			a.unknown(t.Name, false, "dropping type "+name+" drops a column")
		}
	}
}

// schemaOf returns the schema that a name is qualified with. A template stands for the default.
func schemaOf(relation node) string {
	if name := relation.text("schemaname"); !isTemplate(name) {
		return name
	}
	return ""
}

func (a *applier) lookup(relation node) *Table {
	schema, name := schemaOf(relation), relation.text("relname")
	return cmp.Or(a.table(cmp.Or(schema, a.searchPath), name), a.table(schema, name))
}

// existing is lookup for a statement that needs the table.
func (a *applier) existing(relation node, optional bool) *Table {
	t := a.lookup(relation)
	if name := relation.text("relname"); t == nil && !optional {
		a.unknown(name, isTemplate(name), "no earlier migration creates table "+name)
	}
	return t
}

// family returns a table and its partitions at all levels.
func (a *applier) family(t *Table) []*Table {
	if t == nil {
		return nil
	}
	out := []*Table{t}
	for i := 0; i < len(out); i++ {
		for _, child := range a.Tables {
			if child.parent == out[i] && child != t {
				out = append(out, child)
			}
		}
	}
	return out
}

func (a *applier) drop(kind string, object node) {
	names := append([]string{"", "", ""}, object.get("List").names("items")...)
	schema, name := names[len(names)-2], names[len(names)-1]
	relation := node{"schemaname": schema, "relname": name}
	var dropped []*Table
	switch kind {
	case "OBJECT_TABLE":
		dropped = a.family(a.lookup(relation))
	case "OBJECT_SCHEMA":
		dropped = slices.DeleteFunc(slices.Clone(a.Tables), func(t *Table) bool { return t.Schema != object.get("String").text("sval") })
		a.routines = slices.DeleteFunc(a.routines, func(r *routine) bool { return r.schema == object.get("String").text("sval") })
	case "OBJECT_INDEX":
		if t, k := a.index(relation); k != nil {
			t.dropKey(k.Name)
		}
	case "OBJECT_TRIGGER":
		if t := a.lookup(node{"schemaname": names[len(names)-3], "relname": schema}); t != nil {
			t.dropTrigger(name)
		}
	case "OBJECT_FUNCTION", "OBJECT_PROCEDURE", "OBJECT_ROUTINE":
		a.routines = without(a.routines, a.routinesOf(object))
	case "OBJECT_PUBLICATION":
		a.Publications = slices.DeleteFunc(a.Publications, func(p *Publication) bool { return p.Name == object.get("String").text("sval") })
	}
	a.Tables = without(a.Tables, dropped)
	for _, p := range a.Publications {
		p.Tables, p.Filtered = without(p.Tables, dropped), without(p.Filtered, dropped)
		if kind == "OBJECT_SCHEMA" {
			p.Schemas = without(p.Schemas, []string{object.get("String").text("sval")})
		}
	}
}

func without[T comparable](list, removed []T) []T {
	return slices.DeleteFunc(list, func(item T) bool { return slices.Contains(removed, item) })
}

// index returns the unique index with a name, and its table.
func (a *applier) index(relation node) (*Table, *Key) {
	if !a.names[relation.text("relname")] {
		return nil, nil
	}
	for _, schema := range []string{cmp.Or(schemaOf(relation), a.searchPath, "public"), schemaOf(relation)} {
		for _, t := range a.Tables {
			if k := t.key(relation.text("relname")); k != nil && (schema == "" || schema == t.Schema) {
				return t, k
			}
		}
	}
	return nil, nil
}

func (a *applier) rename(n node) {
	old, name := n.text("subname"), n.text("newname")
	a.names[name] = true
	switch t := a.lookup(n.get("relation")); n.text("renameType") {
	case "OBJECT_TABLE", "OBJECT_INDEX":
		if t != nil {
			t.Name = name
		} else if _, k := a.index(n.get("relation")); k != nil {
			k.Name = name
		} else if n.text("renameType") == "OBJECT_TABLE" && !n.flag("missing_ok") {
			a.unknown(name, false, "no earlier migration creates the table that is renamed")
		}
		if from := n.get("relation").text("relname"); t != nil {
			if p := a.problem(true, from); p != nil {
				a.gaps = append(a.gaps, gap{Problem: *p, text: strings.ToLower(name)})
			}
		}
	case "OBJECT_FUNCTION", "OBJECT_PROCEDURE", "OBJECT_ROUTINE":
		for _, r := range a.routinesOf(n.get("object")) {
			r.name = name
		}
	case "OBJECT_COLUMN":
		for _, t := range a.family(t) {
			t.renameColumn(old, name)
		}
	case "OBJECT_TABCONSTRAINT":
		if t != nil && t.key(old) != nil {
			t.key(old).Name = name
		}
		for i := 0; t != nil && i < len(t.Bounds); i++ {
			if t.Bounds[i].Name == old {
				t.Bounds[i].Name = name
			}
		}
	case "OBJECT_SCHEMA":
		for _, t := range a.Tables {
			if t.Schema == old {
				t.Schema = name
			}
		}
		for _, p := range a.Publications {
			if slices.Contains(p.Schemas, old) {
				p.Schemas = append(without(p.Schemas, []string{old}), name)
			}
		}
	case "OBJECT_PUBLICATION":
		if p := a.publication(n.get("object", "String").text("sval")); p != nil {
			p.Name = name
		}
	}
}

func (a *applier) publish(n node, create bool) {
	name := n.text("pubname")
	p := a.publication(name)
	switch {
	case p == nil && create:
		p = &Publication{Name: name, AllTables: n.flag("for_all_tables"), Actions: []string{"insert", "update", "delete", "truncate"}}
		a.Publications = append(a.Publications, p)
	case create:
		a.refuse(name, "the publication exists")
		return
	case p == nil:
		a.unknown(name, false, "no earlier migration creates publication "+name)
		return
	}
	p.Position = a.at
	for _, option := range n.list("options") {
		_, arg := option.get("DefElem", "arg").unwrap()
		value := strings.ToLower(arg.text("sval") + strings.Join(arg.names("names"), ""))
		switch option.get("DefElem").text("defname") {
		case "publish":
			p.Actions = strings.Fields(strings.ReplaceAll(value, ",", " "))
		case "publish_via_partition_root":
			p.ViaRoot = arg == nil || value == "true" || value == "on" || arg.number("ival") == 1
		}
	}
	var tables, filtered []*Table
	var schemas []string
	for _, object := range n.list("pubobjects") {
		spec := object.get("PublicationObjSpec")
		if entry := spec.get("pubtable"); entry == nil {
			schemas = append(schemas, cmp.Or(spec.text("name"), a.searchPath, "public"))
		} else if t := a.existing(entry.get("relation"), false); t != nil {
			tables = append(tables, t)
			if entry["whereClause"] != nil || entry["columns"] != nil {
				filtered = append(filtered, t)
			}
		}
	}
	switch action := n.text("action"); {
	case p.AllTables && len(tables)+len(schemas) > 0:
		a.refuse(name, "the publication is for all tables")
	case action == "AP_AddObjects" && (overlap(p.Tables, tables) || overlap(p.Schemas, schemas)):
		a.refuse(name, "the publication already has what is added")
	case action == "AP_DropObjects" && slices.ContainsFunc(tables, func(t *Table) bool { return !slices.Contains(p.Tables, t) }):
		a.refuse(name, "the publication does not have the table that is dropped")
	case action == "AP_DropObjects":
		p.Tables, p.Filtered, p.Schemas = without(p.Tables, tables), without(p.Filtered, tables), without(p.Schemas, schemas)
	case action == "AP_SetObjects":
		p.Tables, p.Filtered, p.Schemas = tables, filtered, schemas
	default:
		p.Tables, p.Filtered, p.Schemas = append(p.Tables, tables...), append(p.Filtered, filtered...), append(p.Schemas, schemas...)
	}
}

func overlap[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(item T) bool { return slices.Contains(b, item) })
}

// refuse records a statement on a publication that fails, and with it the migration unless the error is handled.
func (a *applier) refuse(publication, why string) {
	if a.duplicates++; !a.handled {
		a.unknown(publication, false, "PostgreSQL refuses the statement: "+why)
	}
}
