package sqlschema

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// The bits of LIKE … INCLUDING.
const (
	likeDefaults = 1 << (iota + 3)
	likeGenerated
	likeIdentity
	likeIndexes
)

func (a *applier) createTable(n node) {
	relation := n.get("relation")
	t := &Table{Schema: cmp.Or(schemaOf(relation), a.searchPath, "public"), Name: relation.text("relname"), Position: a.at, identity: "d"}
	t.Unlogged = relation.text("relpersistence") == "u"
	switch {
	case relation.text("relpersistence") == "t":
		return
	case a.names[t.Name] && a.table(t.Schema, t.Name) != nil:
		a.duplicates++
		return
	case isTemplate(t.Name):
		a.unknown("", true, "the name of a table is a template")
	case n["ofTypename"] != nil:
		a.unknown(t.Name, false, "the columns come from a type")
	}
	for _, parent := range n.list("inhRelations") {
		if from := a.copyTable(t, parent.get("RangeVar"), likeDefaults|likeGenerated|likeIdentity|likeIndexes); n["partbound"] != nil {
			t.parent = from
		} else {
			a.unknown(t.Name, false, "changes to an inherited table are not followed")
		}
	}
	for _, element := range n.get("partspec").list("partParams") {
		t.Partitioned, t.PartitionBy = true, append(t.PartitionBy, element.get("PartitionElem").text("name"))
	}
	for _, element := range n.list("tableElts") {
		switch kind, e := element.unwrap(); kind {
		case "ColumnDef":
			a.addColumn(t, e)
		case "TableLikeClause":
			a.copyTable(t, e.get("relation"), e.number("options"))
		}
	}
	for _, element := range n.list("tableElts") {
		a.addConstraint(t, element.get("Constraint"), nil)
	}
	a.Tables, a.names[t.Name] = append(a.Tables, t), true
}

// copyTable gives t the columns of another table, which it returns.
func (a *applier) copyTable(t *Table, relation node, including int) *Table {
	from := a.lookup(relation)
	if from == nil || a.problem(true, from.Name) != nil {
		a.unknown(t.Name, false, "the columns come from "+relation.text("relname")+", which cannot be worked out")
		return from
	}
	for _, c := range from.Columns {
		own := *c
		own.Position = a.at
		if including&c.filledBy() == 0 {
			own.unfill()
		}
		t.Columns = append(t.Columns, &own)
	}
	for _, k := range from.Keys {
		if including&likeIndexes != 0 {
			a.addKey(t, &Key{Columns: slices.Clone(k.Columns), Primary: k.Primary, Deferrable: k.Deferrable, Partial: k.Partial, label: k.label}, k.Name[strings.LastIndex(k.Name, "_")+1:])
		}
	}
	return from
}

// filledBy returns the option of LIKE that copies how the database fills the column.
func (c *Column) filledBy() int {
	switch {
	case c.Generated:
		return likeGenerated
	case c.identity:
		return likeIdentity
	}
	return likeDefaults
}

func (c *Column) unfill() {
	c.Generated, c.Always, c.identity, c.fallback = false, false, false, value{}
}

func (a *applier) addColumn(t *Table, n node) {
	c := t.Column(n.text("colname"))
	if c == nil {
		c = &Column{Name: n.text("colname"), Position: a.at}
		t.Columns = append(t.Columns, c)
	}
	if isTemplate(c.Name) {
		a.unknown(t.Name, false, "the name of a column is a template")
	}
	c.typ = cmp.Or(lastName(n.get("typeName"), "names"), c.typ) + strings.Repeat("[]", len(n.get("typeName").list("arrayBounds")))
	if slices.Contains([]string{"serial", "bigserial", "smallserial", "serial2", "serial4", "serial8"}, c.typ) {
		c.NotNull, c.typ, c.fallback = true, "int8", value{kind: "number"}
	}
	var last *Key
	for _, item := range n.list("constraints") {
		switch constraint := item.get("Constraint"); constraint.text("contype") {
		case "CONSTR_NOTNULL":
			c.NotNull = true
		case "CONSTR_IDENTITY":
			c.identify(constraint)
		case "CONSTR_DEFAULT":
			c.fallback = valueOf(nil, constraint.get("raw_expr"))
		case "CONSTR_GENERATED":
			c.Generated, c.fallback = true, value{kind: "other"}
		case "CONSTR_ATTR_DEFERRABLE", "CONSTR_ATTR_DEFERRED":
			if last != nil {
				last.Deferrable = true
			}
		default:
			last = a.addConstraint(t, constraint, []string{c.Name})
		}
	}
}

// identify makes the column an identity column.
func (c *Column) identify(constraint node) {
	c.NotNull, c.identity, c.Always, c.fallback = true, true, constraint.text("generated_when") == "a", value{kind: "number"}
}

// alter applies a command of ALTER TABLE to the column that it names.
func (c *Column) alter(command node) {
	switch command.text("subtype") {
	case "AT_ColumnDefault":
		c.fallback = valueOf(nil, command.get("def"))
	case "AT_AddIdentity":
		c.identify(command.get("def", "Constraint"))
	case "AT_SetIdentity":
		for _, option := range command.get("def", "List").list("items") {
			if o := option.get("DefElem"); o.text("defname") == "generated" {
				c.Always = o.get("arg", "Integer").number("ival") == 'a'
			}
		}
	case "AT_DropIdentity", "AT_DropExpression":
		c.unfill()
	case "AT_AlterColumnType":
		c.typ = lastName(command.get("def", "ColumnDef", "typeName"), "names")
	}
}

// addConstraint adds and returns the key that a constraint is, if it is one.
func (a *applier) addConstraint(t *Table, n node, columns []string) *Key {
	if n.text("contype") == "CONSTR_CHECK" {
		a.addBounds(t, n.text("conname"), n.get("raw_expr"))
	}
	name := func(suffix string) string {
		return cmp.Or(n.text("conname"), defaultName(t.Name, strings.Join(slices.Concat(columns, n.names("fk_attrs")), "_"), suffix))
	}
	if n.text("contype") == "CONSTR_FOREIGN" {
		to := cmp.Or(a.lookup(n.get("pktable")), &Table{Name: n.get("pktable").text("relname")})
		t.references = append(t.references, reference{name("fkey"), to, n.text("fk_del_action") == "c"})
	}
	if suffix := map[string]string{"CONSTR_CHECK": "check", "CONSTR_FOREIGN": "fkey", "CONSTR_EXCLUSION": "excl"}[n.text("contype")]; suffix != "" {
		t.checks = append(t.checks, name(suffix))
	}
	primary := n.text("contype") == "CONSTR_PRIMARY"
	if !primary && n.text("contype") != "CONSTR_UNIQUE" {
		return nil
	}
	k := &Key{Name: n.text("conname"), Columns: append(columns, n.names("keys")...), Primary: primary, Deferrable: n.flag("deferrable")}
	if index := t.key(n.text("indexname")); index != nil {
		k.Name, k.Columns = cmp.Or(k.Name, index.Name), index.Columns
		t.dropKey(index.Name)
	}
	a.addKey(t, k, "key")
	return k
}

func (a *applier) createIndex(n node) {
	k := Key{Name: n.text("idxname")}
	for _, element := range n.list("indexParams") {
		k.Columns = append(k.Columns, element.get("IndexElem").text("name"))
	}
	if where := n.get("whereClause"); where != nil {
		fields := where.get("NullTest", "arg", "ColumnRef").names("fields")
		k.Partial = where.get("NullTest").text("nulltesttype") != "IS_NOT_NULL" || len(fields) != 1 || !slices.Contains(k.Columns, fields[0])
	}
	for i, t := range a.family(a.existing(n.get("relation"), false)) {
		own := k
		if own.Columns = slices.Clone(k.Columns); i > 0 {
			own.Name = ""
		} else if _, taken := a.index(node{"schemaname": t.Schema, "relname": k.Name}); taken != nil {
			return // IF NOT EXISTS compares names only
		}
		a.addKey(t, &own, "idx")
	}
}

// addKey gives a key without a name the name that PostgreSQL chooses, by which a later
// migration may drop it.
func (a *applier) addKey(t *Table, k *Key, suffix string) {
	if t.key(k.Name) != nil {
		return
	}
	k.label = cmp.Or(k.label, strings.Join(k.Columns, "_"))
	columns := k.label
	if k.Primary {
		columns, suffix = "", "pkey"
	}
	for n := 0; k.Name == ""; n++ {
		name := defaultName(t.Name, columns, suffix+strings.TrimPrefix(strconv.Itoa(n), "0"))
		if _, taken := a.index(node{"schemaname": t.Schema, "relname": name}); taken == nil && t.key(name) == nil {
			k.Name = name
		}
	}
	for _, name := range k.Columns {
		if c := t.Column(name); c != nil && k.Primary {
			c.NotNull = true
		}
	}
	k.Position = a.at
	t.Keys, a.names[k.Name] = append(t.Keys, k), true
}

// defaultName joins the parts, shortening the longer one until the name has 63 bytes.
func defaultName(table, columns, suffix string) string {
	for {
		name := table + "_" + columns + "_" + suffix
		if columns == "" {
			name = table + "_" + suffix
		}
		switch {
		case len(name) <= 63 || table == "":
			return name
		case len(table) > len(columns):
			table = table[:len(table)-1]
		default:
			columns = columns[:len(columns)-1]
		}
	}
}

func (a *applier) alterTable(t *Table, commands []node) {
	// PostgreSQL drops first and adds constraints last, whatever the order in the statement.
	pass := func(n node) int {
		kind := n.get("AlterTableCmd").text("subtype")
		if strings.HasPrefix(kind, "AT_Drop") {
			return -2
		}
		return -strings.Count(kind, "AT_AddColumn")
	}
	slices.SortStableFunc(commands, func(x, y node) int { return pass(x) - pass(y) })
	for _, command := range commands {
		n := command.get("AlterTableCmd")
		name := n.text("name")
		switch kind := n.text("subtype"); kind {
		case "AT_AddColumn":
			if column := n.get("def", "ColumnDef"); t.Column(column.text("colname")) == nil {
				a.addColumn(t, column)
			}
		case "AT_DropColumn":
			t.Columns = slices.DeleteFunc(t.Columns, func(c *Column) bool { return c.Name == name })
			t.Keys = slices.DeleteFunc(t.Keys, func(k *Key) bool { return slices.Contains(k.Columns, name) })
			t.Bounds = slices.DeleteFunc(t.Bounds, func(b *Bound) bool { return b.Column == name })
		case "AT_SetNotNull", "AT_DropNotNull":
			if c := t.Column(name); c != nil {
				c.NotNull, c.Position = kind == "AT_SetNotNull", a.at
			}
		case "AT_AddConstraint":
			a.addConstraint(t, n.get("def", "Constraint"), nil)
		case "AT_DropConstraint":
			t.dropKey(name)
			if i := slices.IndexFunc(t.references, func(r reference) bool { return r.name == name }); i >= 0 {
				t.references = slices.Delete(t.references, i, i+1)
			}
			t.checks = without(t.checks, []string{name})
			t.Bounds = slices.DeleteFunc(t.Bounds, func(b *Bound) bool { return b.Name == name })
		case "AT_SetLogged", "AT_SetUnLogged":
			t.Unlogged = kind == "AT_SetUnLogged"
		case "AT_ReplicaIdentity":
			identity := n.get("def", "ReplicaIdentityStmt")
			t.identity = identity.text("identity_type")
			for _, k := range t.Keys {
				k.identity = k.Name == identity.text("name")
			}
		case "AT_AttachPartition", "AT_DetachPartition":
			child := a.lookup(n.get("def", "PartitionCmd", "name"))
			if child != nil && kind == "AT_DetachPartition" {
				child.parent = nil
			} else if child != nil && child.parent == nil && child != t.Root() {
				child.parent = t
			}
		default:
			if c := t.Column(name); c != nil {
				c.alter(n)
			}
		}
	}
	t.Position = a.at
}

func (t *Table) key(name string) *Key {
	return find(t.Keys, func(k *Key) bool { return k.Name == name })
}

func (t *Table) dropKey(name string) {
	t.Keys = slices.DeleteFunc(t.Keys, func(k *Key) bool { return k.Name == name })
}

func (t *Table) renameColumn(old, name string) {
	if c := t.Column(old); c != nil {
		c.Name = name
	}
	for _, b := range t.Bounds {
		if b.Column == old {
			b.Column = name
		}
	}
	lists := [][]string{t.PartitionBy}
	for _, k := range t.Keys {
		lists = append(lists, k.Columns)
	}
	for _, list := range lists {
		if i := slices.Index(list, old); i >= 0 {
			list[i] = name
		}
	}
}
