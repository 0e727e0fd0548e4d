package sqlschema

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
)

// A reference is a foreign key.
type reference struct {
	name    string
	to      *Table
	cascade bool // ON DELETE CASCADE
}

// Prunes returns whatever may remove rows of a table, in the functions, procedures, rules and jobs that
// the migrations leave behind. Only a DELETE of the table itself by a constant age is Constant. Left out are
// a statement that a migration runs once, and the deletion of one row by its key.
func (s *Schema) Prunes(table string) []codefacts.Prune { return s.changes(table, nil) }

// Rewrites is like [Schema.Prunes] for the statements that may update a column that matters.
func (s *Schema) Rewrites(table string, matters func(column string) bool) []codefacts.Prune {
	return s.changes(table, matters)
}

// changes returns the updates or, if matters is nil, the other removals.
func (s *Schema) changes(table string, matters func(column string) bool) (all []codefacts.Prune) {
	t := s.tableOrNamed(table)
	deleted, others := s.sources(t, "delete"), map[string][]*Table{"truncate": s.sources(t, "truncate"), "update": s.sources(t, "update")}
	twins := slices.ContainsFunc(s.Tables, func(other *Table) bool { return other != t && strings.EqualFold(other.Name, t.Name) })
	for _, from := range s.routines {
		for _, r := range from.removals {
			p, sources := codefacts.Prune{Position: from.position, Function: from.name, Table: strings.ToLower(t.Name)}, deleted
			if own, ok := others[r.verb]; ok {
				sources = own
			}
			exact := t.isNamed(r.table) && (!twins || bare(r.table) != r.table)
			switch {
			case (matters != nil) != (r.verb == "update"):
				continue
			case exact && r.sets != nil && !slices.ContainsFunc(r.sets, matters):
				continue
			case r.table == "" && r.verb == "drop" && !t.Partitioned: // the upkeep of another table's partitions
				continue
			case r.table != "" && !slices.ContainsFunc(sources, func(source *Table) bool { return source.isNamed(r.table) }):
				continue
			case exact && r.age == 0 && t.isKey(r.by):
				continue
			case exact && r.age > 0 && (r.by == nil || t.isKey(r.by)):
				p.Interval, p.Constant = r.age, true
			}
			all = append(all, p)
		}
	}
	return all
}

// Cascades reports whether deleting rows of another table, named without its schema, may remove rows of a table.
func (s *Schema) Cascades(from, table string) bool {
	return slices.ContainsFunc(s.sources(s.tableOrNamed(table), "delete")[1:], func(t *Table) bool { return t.isNamed(from) })
}

func (s *Schema) tableOrNamed(name string) *Table {
	if t, _ := s.Table(name); t != nil {
		return t
	}
	return &Table{Name: bare(name)}
}

// sources returns a table, then the tables and views through which a verb reaches its rows.
func (s *Schema) sources(t *Table, verb string) []*Table {
	all, seen := []*Table{t}, map[*Table]bool{t: true, nil: true}
	add := func(other *Table) {
		if !seen[other] {
			all, seen[other] = append(all, other), true
		}
	}
	for i := 0; i < len(all); i++ {
		add(all[i].parent)
		for _, r := range all[i].references {
			if r.cascade && verb == "delete" || verb == "truncate" {
				add(r.to)
			}
		}
		for _, other := range s.Tables {
			if other.parent == all[i] {
				add(other)
			}
		}
		for view, text := range s.views {
			if mentions(text, all[i].Name) {
				add(view)
			}
		}
	}
	return all
}

// isNamed reports whether a name in a routine may stand for the table. The search path is not known.
func (t *Table) isNamed(name string) bool {
	qualifier := bare(strings.TrimSuffix(strings.TrimSuffix(name, bare(name)), "."))
	return strings.EqualFold(bare(name), t.Name) && (qualifier == "" || t.Schema == "" || isTemplate(qualifier) || strings.EqualFold(qualifier, t.Schema))
}

// isKey reports whether columns, in lower case, identify one row. Each partition has its own ctid.
func (t *Table) isKey(columns []string) bool {
	return slices.Contains(columns, "ctid") && (!t.Partitioned || slices.Contains(columns, "tableoid")) ||
		slices.ContainsFunc(t.Keys, func(k *Key) bool {
			return !k.Partial && !slices.ContainsFunc(k.Columns, func(c string) bool { return !slices.Contains(columns, strings.ToLower(c)) })
		})
}
