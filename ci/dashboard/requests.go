package dashboard

import (
	"slices"
	"strconv"
	"strings"

	textfmt "github.com/evctl/evctl/internal/text"
)

// Origin names the repository and, for a request that is not merged, its branches.
func (r exceptionRow) Origin() string { return origin(r.Repository, r.Branches) }

func origin(repository string, branches []string) string {
	if len(branches) == 0 {
		return repository
	}
	return repository + textfmt.Plural(len(branches), ", branch ", ", branches ") + firstOf(branches, 2)
}

// requestsIn counts the requests in some states, for exceptions and for breaks, and returns the link to their table.
func (p page) requestsIn(states ...string) (n int, href string) {
	href = "#exceptions"
	for _, b := range p.Breaks {
		if slices.Contains(states, b.State) {
			n, href = n+1, "#accepted"
		}
	}
	for _, e := range p.Exceptions {
		if slices.Contains(states, e.State) {
			n, href = n+1, "#exceptions"
		}
	}
	return n, href
}

func (p page) waitingTile() tile {
	waiting, href := p.requestsIn(stateWaiting, stateOverdue)
	late, _ := p.requestsIn(stateOverdue)
	return tile{"Requests waiting for a decision", strconv.Itoa(waiting), overdue(late), href, badIf(late, bad)}
}

func (p page) overduePanel() panel {
	entries := p.exceptionPanel(stateOverdue, "", bad).entries
	for _, b := range slices.Backward(p.Breaks) {
		if b.State == stateOverdue {
			entries = append(entries, panelEntry{Name: b.ID, Status: b.Wait(), Source: commaList(b.Origin(), b.Owner), Detail: "a break of " + b.Names})
		}
	}
	n, href := p.requestsIn(stateOverdue)
	label := textfmt.Plural(n, "request", "requests") + " overdue for a decision"
	return panel{tile{Label: label, Value: strconv.Itoa(n), Href: href, Tone: badIf(n, bad)}, entries}
}

// RequestScope says which requests a fleet's report has. It is "" for other reports.
func (p page) RequestScope() string {
	if !slices.ContainsFunc(p.Repositories, func(r Repository) bool { return r.Adoption != "" }) {
		return ""
	}
	return "Requests on unmerged branches are listed. This report cannot see requests in forks."
}

// firstOf joins the first names, and counts the others.
func firstOf(names []string, named int) string {
	if len(names) <= named {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:named], ", ") + " and " + textfmt.Count(len(names)-named, "other", "others")
}
