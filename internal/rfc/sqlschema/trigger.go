package sqlschema

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// A trigger runs before each row is written, and so can drop the row.
type trigger struct {
	name, function string
	events         int
	position       evctl.Position
}

// The bits of a trigger's timing and events.
const (
	beforeRow = 1 << 1
	onInsert  = 1 << 2
	onUpdate  = 1 << 4
)

func (a *applier) createTrigger(n node) {
	t := a.lookup(n.get("relation"))
	if t == nil {
		return
	}
	if t.dropTrigger(n.text("trigname")); n.flag("row") && n.number("timing") == beforeRow {
		t.triggers = append(t.triggers, trigger{n.text("trigname"), lastName(n, "funcname"), n.number("events"), a.at})
	}
}

func (t *Table) dropTrigger(name string) {
	t.triggers = slices.DeleteFunc(t.triggers, func(g trigger) bool { return g.name == name })
}

// returnsNewRow reports whether each RETURN of a function gives the new row.
func returnsNewRow(definition string) bool {
	results := regexp.MustCompile(`\breturn\b ?(new ?;)?`).FindAllStringSubmatch(sqltext.Normalize(definition), -1)
	return len(results) > 0 && !slices.ContainsFunc(results, func(m []string) bool { return m[1] == "" })
}

// Diversion returns a trigger that may keep an insert or an update from a table, or nil.
func (s *Schema) Diversion(t *Table, action string) *Problem {
	event := onInsert
	if strings.EqualFold(action, "update") {
		event |= onUpdate // an upsert fires both
	}
	for _, g := range t.triggers {
		if g.events&event != 0 && !s.passing[g.function] {
			return &Problem{g.position, "trigger " + g.name + " may drop a row"}
		}
	}
	return nil
}
