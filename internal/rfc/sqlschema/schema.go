// Package sqlschema works out the tables, unique keys and publications that a folder of
// PostgreSQL migrations leaves behind. Start with [List] and [Apply].
//
// Statements are parsed by PostgreSQL's own grammar, which runs as WebAssembly and takes
// seconds to load. It is loaded only for a text that the cache does not hold.
//
// One migration tool is detected for each folder:
//
//   - With sqitch.plan, the deploy scripts are applied in the plan's order.
//   - With one Liquibase changelog that only includes SQL files below the folder, without contexts
//     or labels, these files are applied in the changelog's order.
//   - In Liquibase's formatted SQL, the next changeset also ends a statement.
//   - With Flyway, the newest baseline is applied, then the later versions, the repeatable
//     migrations and the callbacks of migrate.
//   - Otherwise the SQL files are applied in order of version. The down files and sections of
//     goose, golang-migrate, sql-migrate, dbmate, tern, Atlas, Prisma, Diesel, node-pg-migrate,
//     db-migrate, Postgrator, yoyo, MyBatis and Play are left out.
//
// Statements that only read or write rows are skipped, and so are psql's session commands. A table
// or publication is undecided if one of these names it:
//
//   - a file that does not parse, is not SQL, would not be run by Flyway, or is a down migration
//     without its up migration;
//   - a down section in a folder with the conventions of several tools;
//   - a file in a subfolder for another database, or a definition that Flyway or Liquibase may skip
//     by a condition;
//   - the first argument of a function that no migration defines, except for pg_partman's
//     create_parent;
//   - a statement that is rolled back or not understood, a change of a publication that PostgreSQL
//     refuses, or a DO INSTEAD rule;
//   - a DO block that changes it conditionally, or that builds statements at run time.
//
// All tables are undecided after psql's \i or \if, a \connect between definitions, a change of an
// object with a computed name, or a Git LFS pointer. The same holds with any other Liquibase
// changelog that includes single files.
package sqlschema

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// A Schema is the state of a database after its migrations.
type Schema struct {
	Tables       []*Table
	Publications []*Publication
	Errors       []Problem // files that could not be read

	gaps     []gap
	routines []*routine
	slots    map[string]evctl.Position // those not created for pgoutput, by name; "" if it is computed
	views    map[*Table]string         // their definitions in lower case
	// names are all that a migration has given to a table or key, so a new name needs no search.
	names map[string]bool

	cache     *diskcache.Cache
	filled    map[string]bool // the lower-case names of the tables into which a migration inserts
	passing   map[string]bool // for each routine, whether as a trigger it always returns the new row
	connected string          // the database that psql is connected to
	database  string          // that of the definitions, if defined
	defined   bool
}

func newSchema(cache *diskcache.Cache) *Schema {
	return &Schema{cache: cache, slots: map[string]evctl.Position{}, views: map[*Table]string{}, names: map[string]bool{}, filled: map[string]bool{}, passing: map[string]bool{}}
}

// A Problem is a place in a migration and what could not be understood there.
type Problem struct {
	Position evctl.Position
	Message  string
}

// A gap is SQL whose effect is unknown. It may have changed whatever it names.
type gap struct {
	Problem
	text    string // lower case
	all     bool   // it may also have changed what it does not name
	creates bool   // it may have created a table whose name it does not spell out
	routine string // it is a call of this routine, and no gap if a migration defines the routine
}

// A Table is a table with the properties that the rules ask for.
type Table struct {
	Schema, Name string
	Position     evctl.Position
	Columns      []*Column
	Keys         []*Key
	Bounds       []*Bound
	Partitioned  bool
	PartitionBy  []string // "" stands for an expression
	Unlogged     bool

	// identity is the replica identity as PostgreSQL's catalogue has it: "d" (the primary key),
	// "f" (all columns), "i" (an index) or "n" (none).
	identity string

	parent     *Table
	references []reference
	checks     []string // the names of CHECK, foreign key and exclusion constraints
	triggers   []trigger
}

// A Column is a column of a table.
type Column struct {
	Name      string
	NotNull   bool
	Generated bool // it is computed from other columns
	Position  evctl.Position
	Always    bool // the database numbers it, and refuses a given number

	typ      string
	identity bool
	fallback value // what DEFAULT gives
}

// Assigned reports whether the database may give the column a new value in each row that names none.
func (c *Column) Assigned() bool {
	return c.fallback.kind != "" && !c.fallback.constant && !c.Generated
}

// A Key is a primary key, a unique constraint or a unique index.
type Key struct {
	Name       string
	Columns    []string // "" stands for an expression
	Primary    bool
	Deferrable bool
	Partial    bool // it has a predicate other than "a column of the key is not null"
	Position   evctl.Position

	identity bool   // REPLICA IDENTITY USING INDEX names it
	label    string // the columns as first named; the names of copies ignore later renames
}

// A Publication is a publication for logical replication.
type Publication struct {
	Name      string
	Position  evctl.Position
	AllTables bool
	Schemas   []string
	Tables    []*Table
	Filtered  []*Table // published with a row filter or a column list
	Actions   []string // insert, update, delete, truncate
	ViaRoot   bool
}

// Covers reports whether the publication includes a table.
func (p *Publication) Covers(t *Table) bool {
	return p.AllTables || slices.Contains(p.Schemas, t.Schema) || slices.Contains(p.Tables, t) || t.parent != nil && p.Covers(t.parent)
}

// Root returns the topmost table that t is a partition of, or t.
func (t *Table) Root() *Table {
	for t.parent != nil {
		t = t.parent
	}
	return t
}

// HasIdentity reports whether PostgreSQL can publish an update or a deletion of a row.
func (t *Table) HasIdentity() bool {
	return t.identity == "f" || slices.ContainsFunc(t.Keys, func(k *Key) bool {
		return t.identity == "d" && k.Primary && !k.Deferrable || t.identity == "i" && k.identity
	})
}

// Column returns the column with a name, or nil.
func (t *Table) Column(name string) *Column {
	return find(t.Columns, func(c *Column) bool { return c.Name == name })
}

// Table returns the table with a name, which may be qualified, or nil. With a problem,
// the migrations do not settle what the table looks like or whether it exists.
func (s *Schema) Table(name string) (*Table, *Problem) {
	schema, name, qualified := strings.Cut(strings.ReplaceAll(name, `"`, ""), ".")
	if !qualified {
		schema, name = "", schema
	}
	t := s.table(schema, name)
	if t == nil {
		t = s.table(strings.ToLower(schema), strings.ToLower(name))
	}
	names := []string{name}
	if t != nil {
		for _, k := range t.Keys {
			names = append(names, k.Name)
		}
	}
	return t, s.problem(t != nil, names...)
}

// Publication is like Table for a publication.
func (s *Schema) Publication(name string) (*Publication, *Problem) {
	p := s.publication(name)
	return p, s.problem(p != nil, name)
}

func (s *Schema) problem(exists bool, names ...string) *Problem {
	for i, g := range s.gaps {
		if _, defined := s.passing[g.routine]; defined {
			continue
		}
		if g.all || g.creates && !exists || slices.ContainsFunc(names, func(name string) bool { return mentions(g.text, name) }) {
			return &s.gaps[i].Problem
		}
	}
	if !exists && len(s.Errors) > 0 {
		return &s.Errors[0]
	}
	return nil
}

// table finds an unqualified name in schema public, or else in the only schema that has it.
func (s *Schema) table(schema, name string) *Table {
	var others []*Table
	for _, t := range s.Tables {
		switch {
		case t.Name != name:
		case t.Schema == schema, schema == "" && t.Schema == "public":
			return t
		case schema == "":
			others = append(others, t)
		}
	}
	if len(others) == 1 {
		return others[0]
	}
	return nil
}

func (s *Schema) publication(name string) *Publication {
	return find(s.Publications, func(p *Publication) bool { return p.Name == name })
}

func find[T any](list []*T, match func(*T) bool) *T {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i]
	}
	return nil
}

// mentions reports whether lower-case text has a name as a whole word.
func mentions(text, name string) bool {
	name = strings.ToLower(name)
	isWord := func(i int) bool {
		return i >= 0 && i < len(text) && (text[i] == '_' || text[i]-'a' < 26 || text[i]-'0' < 10)
	}
	for from := 0; name != ""; from++ {
		i := strings.Index(text[from:], name)
		if i < 0 {
			break
		}
		if from += i; !isWord(from-1) && !isWord(from+len(name)) {
			return true
		}
	}
	return false
}
