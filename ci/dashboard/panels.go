package dashboard

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/contracts/exceptions"
	textfmt "github.com/evctl/evctl/internal/text"
)

// A panel is a figure of the first screen, with the entries behind it. Detail is shown if there are none.
type panel struct {
	tile
	entries []panelEntry // the most urgent first
}

// A panelEntry has its repository in Source, because ids and names are unique only within a repository.
type panelEntry struct{ Name, Status, Source, Detail, Hits string }

const maxPanelEntries = 3

// Entries returns the entries that the panel has room for.
func (p panel) Entries() []panelEntry { return p.entries[:min(len(p.entries), maxPanelEntries)] }

// More counts the other entries.
func (p panel) More() int { return len(p.entries) - len(p.Entries()) }

// Panels returns the top of the page.
func (p page) Panels() []panel {
	return []panel{
		p.overduePanel(),
		p.exceptionPanel(stateSoon, fmt.Sprintf("expiring in %d days", exceptions.WarningDays), warn),
		p.exceptionPanel(stateExpired, "expired", bad),
		p.moneyPanel(),
	}
}

func (p page) exceptionPanel(state, label string, t tone) panel {
	var entries []panelEntry
	for _, e := range p.Exceptions {
		if e.State != state {
			continue
		}
		status := left(e.Left)
		if state == stateOverdue {
			status = textfmt.Count(*e.Took, "business day", "business days")
		}
		detail := or(e.Description(), strings.Join(e.Rules, ", "))
		entries = append(entries, panelEntry{Name: e.ID, Status: status, Source: commaList(e.Origin(), e.Owner), Detail: detail, Hits: e.Hits()})
	}
	n := len(entries)
	label = textfmt.Plural(n, "exception ", "exceptions ") + label
	return panel{tile{Label: label, Value: strconv.Itoa(n), Href: "#exceptions", Tone: badIf(n, t)}, entries}
}

// moneyPanel lists the services whose money-moving operations do not all comply.
func (p page) moneyPanel() panel {
	rows := slices.Clone(p.Rows)
	slices.SortStableFunc(rows, func(a, b serviceRow) int { return b.Money.Fail - a.Money.Fail })
	var entries []panelEntry
	for _, r := range rows {
		if c := r.Money; c.Comply < c.Total {
			detail := fmt.Sprintf("%s failing, %d with no evidence yet", textfmt.Count(c.Fail, "operation", "operations"), c.Unknown())
			status := share(c.Comply, c.Total, "") + " comply"
			entries = append(entries, panelEntry{Name: r.Name, Status: status, Source: commaList(r.Repository, r.Owner), Detail: detail})
		}
	}
	g := p.coverage(goal{}, true)
	label := "on money-moving operations"
	if slices.ContainsFunc(rows, func(r serviceRow) bool { return r.Money.Total > 0 }) {
		label = "money-moving operations comply"
	}
	return panel{tile{Label: label, Value: g.Value, Detail: g.Detail, Href: "#goals", Tone: g.Tone}, entries}
}
