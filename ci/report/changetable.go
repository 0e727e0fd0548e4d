package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
	textfmt "github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/alike"
)

// A changeTable lists the changes of a subject that no finding states, the breaking ones first.
type changeTable struct {
	rows      []changeRow
	isInvalid bool       // a version does not load
	hasStated bool       // findings state further changes
	listedIn  []*section // the other sections that list a change of this subject
}

type changeRow struct {
	edit       edit
	summary    string
	isImported bool
}

// An edit identifies a change across subjects. The effect is part of the identity, because
// a change may break only some importers.
type edit struct{ origin, old, new, effect string }

func (s *section) unstatedChanges() (table changeTable) {
	var all Changelog
	for _, log := range s.Versions {
		if worse(log.Backward, log.Forward) == evctl.Invalid {
			return changeTable{isInvalid: true}
		}
		all.Changes = append(all.Changes, log.Changes...)
		all.Elsewhere = append(all.Elsewhere, log.Elsewhere...)
	}
	for _, c := range slices.Concat(all.parts()) {
		if slices.ContainsFunc(s.stated, c.isStatedBy) {
			table.hasStated = true
			continue
		}
		effect := cmp.Or(c.effect(len(all.Elsewhere) == 0), "may be part of a break")
		table.rows = append(table.rows, changeRow{
			edit:       edit{origin: c.Origin, old: c.Old, new: c.New, effect: effect},
			summary:    c.Summary,
			isImported: slices.ContainsFunc(s.Imports, func(file string) bool { return strings.HasPrefix(c.Origin, file+"#") }),
		})
	}
	return table
}

// listSharedChangesOnce keeps each change of a shared file under the file's own subject,
// or else under the first importer.
func listSharedChangesOnce(sections []*section) {
	owners := map[edit]*section{}
	for _, s := range sections {
		for _, row := range s.table.rows {
			if owners[row.edit] == nil || !row.isImported {
				owners[row.edit] = s
			}
		}
	}
	for _, s := range sections {
		var kept []changeRow
		for _, row := range s.table.rows {
			if owner := owners[row.edit]; owner == s || !row.isImported {
				kept = append(kept, row)
			} else if !slices.Contains(s.table.listedIn, owner) {
				s.table.listedIn = append(s.table.listedIn, owner)
			}
		}
		s.table.rows = kept
	}
}

// writeChanges writes the section's table, and says where the shared changes are.
func (s *section) writeChanges(b *strings.Builder, style Style, room int) {
	table := s.table
	switch {
	case table.isInvalid:
		b.WriteString("The changes cannot be listed, because a version does not load.\n\n")
	case len(table.listedIn) > 0:
		fmt.Fprintf(b, "The changes that it shares are under %s.\n\n", alike.Names(table.listedIn, (*section).name, style.Verbose))
	case len(s.Imports) > 0:
		fmt.Fprintf(b, "Changed files that it refers to: %s\n\n", escape.Markdown(cut(strings.Join(s.Imports, ", "))))
	case len(table.rows) == 0 && !table.hasStated:
		b.WriteString("Its fields are unchanged.\n\n")
	}
	switch {
	case len(table.rows) == 0:
	case table.hasStated:
		fmt.Fprintf(b, "<details><summary>%s</summary>\n\n", textfmt.Count(len(table.rows), "other change", "other changes"))
		table.write(b, room)
		b.WriteString("</details>\n\n")
	default:
		table.write(b, room)
	}
}

// maxChanges is how many changes of one subject Markdown lists.
const maxChanges = 30

func (t changeTable) write(b *strings.Builder, room int) {
	b.WriteString("| change | against the previous version |\n|---|---|\n")
	for i, row := range t.rows {
		line := fmt.Sprintf("| %s | %s |\n", escape.Markdown(cut(row.summary)), row.edit.effect)
		if i == maxChanges || b.Len()+len(line) > room {
			fmt.Fprintf(b, "| … and %d more, which `evctl diff BRANCH` lists | |\n", len(t.rows)-i)
			break
		}
		b.WriteString(line)
	}
	b.WriteString("\n")
}
