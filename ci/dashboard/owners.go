package dashboard

import (
	"cmp"
	"slices"
	"strconv"

	textfmt "github.com/evctl/evctl/internal/text"
)

// A teamRow sums up the services of one owner.
type teamRow struct {
	Owner    string
	Services int
	requirementCounts
	Operations operationCounts
	Exceptions int // that are open
}

// requirementCounts are the requirements that do not hold. Unknown includes both causes.
type requirementCounts struct{ Fails, Waived, Unknown, NotActed, Unreadable int }

func (t *teamRow) add(r serviceRow) {
	t.Services++
	t.Operations = t.Operations.plus(r.Operations)
	t.requirementCounts = requirementCounts{t.Fails + r.Fails, t.Waived + r.Waived, t.Unknown + r.Unknown, t.NotActed + r.NotActed, t.Unreadable + r.Unreadable}
}

// teams sums up by owner; first is the owner who has the most to do.
func (p *page) teams() (rows []teamRow) {
	index := map[string]int{}
	for _, r := range p.Rows {
		owner := or(r.Owner, noOwner)
		if _, seen := index[owner]; !seen {
			index[owner], rows = len(rows), append(rows, teamRow{Owner: owner})
		}
		rows[index[owner]].add(r)
	}
	for _, o := range p.Owners {
		if i, ok := index[o.Owner]; ok {
			rows[i].Exceptions = o.Open
		}
	}
	slices.SortFunc(rows, func(a, b teamRow) int {
		return cmp.Or(cmp.Compare(b.Fails, a.Fails), cmp.Compare(b.NotActed, a.NotActed), cmp.Compare(a.Owner, b.Owner))
	})
	return rows
}

// summary returns the tiles below the panels.
func (p *page) summary() []tile {
	var all, absent teamRow
	for _, r := range p.Rows {
		all.add(r)
		if r.Absent != "" {
			absent.add(r)
		}
	}
	noEvidence := commaList(" no evidence yet", gap(absent.NotActed, "for lack of a contract", "for lack of a contract"))
	count := func(n int, label, href string, t tone) tile {
		return tile{Label: label, Value: strconv.Itoa(n), Href: href, Tone: badIf(n, t)}
	}
	tiles := []tile{
		{Label: "operations comply", Value: share(all.Operations.Comply, all.Operations.Total, "0"), Href: "#services", Tone: note},
		count(all.Fails, textfmt.Plural(all.Fails, "requirement fails", "requirements fail"), "#findings", bad),
		count(all.NotActed, textfmt.Plural(all.NotActed, "requirement has", "requirements have")+noEvidence, "#owners", warn),
		count(all.Unreadable, textfmt.Plural(all.Unreadable, "requirement has", "requirements have")+" input that evctl cannot read", "#owners", note),
		p.judgedTile(),
	}
	tiles[4].Label, tiles[4].Value = "repositories checked", tiles[4].Value+" of "+strconv.Itoa(len(p.Sources))
	if slices.ContainsFunc(p.Repositories, Repository.hasNothingToCheck) {
		tiles[4].Label += "; " + tiles[4].Detail
	}
	if p.Group != nil {
		return append(tiles, count(len(p.Differing), textfmt.Plural(len(p.Differing), "repository differs", "repositories differ")+" from the group's settings", "#policy", warn))
	}
	return append(tiles, count(p.openExceptions(), "open exceptions", "#exceptions", note))
}

func (p *page) openExceptions() (n int) {
	for _, o := range p.Owners {
		n += o.Open
	}
	return n
}
