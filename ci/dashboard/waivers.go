package dashboard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/internal/listing"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output/words"
	textfmt "github.com/evctl/evctl/internal/text"
)

// A waiverRow is one entry in the list of what was let through.
type waiverRow struct {
	Kind              string // a noun with a regular plural
	Count             int    // how many of its kind the row stands for
	Name, Anchor, URL string
	Origin            string
	State             string
	Tone              tone
	Ended             bool // renewed, denied or closed
	Rules, Consumers  []string
	Covers, Effect    string
	Who, Decision     string
	Day               Day
	Deadline, Reason  string
	Renewal           string // the id of a renewal that is waiting
	Groups            []listing.FindingGroup
}

func (w waiverRow) isRequest() bool { return w.State == stateWaiting || w.State == stateOverdue }

func (w waiverRow) isDue() bool {
	return slices.Contains([]string{stateExpired, stateUnapproved, stateOverdue, stateSoon}, w.State)
}

// waiverRows lists a repository's waivers. groups are that repository's findings.
func (p page) waiverRows(r Repository, groups []listing.FindingGroup) (rows []waiverRow) {
	for _, e := range p.Exceptions {
		if e.Repository == r.Name {
			rows = append(rows, e.waiver())
		}
	}
	for _, b := range p.acceptedRows() {
		if b.Repository == r.Name {
			rows = append(rows, b.waiver())
		}
	}
	for i, w := range rows {
		if !w.isRequest() { // a request on a branch may repeat an id
			rows[i].Groups = where(groups, func(g listing.FindingGroup) bool { return g.Waiver != "" && g.WaivedBy == w.Name })
		}
	}
	return slices.Concat(rows, r.exemptionRows(report.ByIgnore, "ignore comment"), r.exemptionRows(report.ByModeNone, "exempt operation"), p.baselineRows(r, groups))
}

func (r exceptionRow) waiver() waiverRow {
	w := waiverRow{
		Kind: "exception", Count: 1, Name: r.ID, URL: r.URL, Origin: origin(r.Repository, r.Branches),
		State: r.State, Tone: r.Tone, Ended: !r.Open(),
		Rules: r.Rules, Consumers: r.Waives.Consumers, Covers: r.Description(), Effect: r.Effect(),
		Who: r.Owner, Day: r.Filed, Reason: r.Reason,
	}
	if r.Decision == "pending" {
		w.Deadline = businessDays("waiting for ", r.Took)
		if r.Renews != "" {
			w.Deadline = commaList("a renewal of "+r.Renews, w.Deadline)
		}
		return w
	}
	w.Decision = commaList(decidedBy(r.Decision, r.Approver), string(r.Decided), businessDays("after ", r.Took), gap(r.Renewals, "renewal", "renewals"))
	if r.HasLeft {
		w.Deadline = "last day " + string(r.Expires) + ", " + left(r.Left)
	}
	if w.Renewal = r.Renewal; w.Renewal != "" {
		w.Deadline = commaList(w.Deadline, "its renewal "+w.Renewal+" is waiting")
	}
	return w
}

func (r acceptedRow) waiver() waiverRow {
	w := waiverRow{
		Kind: "accepted break", Count: 1, Name: r.ID, Origin: origin(r.Repository, r.Branches),
		State: r.State, Tone: r.Tone, Ended: r.State == stateDenied,
		Rules: r.Rules, Covers: nameList(r.Subjects), Effect: gap(r.Findings, "finding", "findings"),
		Who: commaList(r.Author, r.Owner), Day: r.Day, Deadline: businessDays("waiting for ", r.Waited), Reason: r.Reason,
	}
	if r.Approver != "" {
		w.Decision = decidedBy(r.State, r.Approver)
	}
	return w
}

// exemptionRows lists up to MaxRows exemptions of one kind. A last row counts the others.
func (r Repository) exemptionRows(kind report.ExemptionKind, noun string) (rows []waiverRow) {
	exemptions := where(r.Exemptions, func(e report.Exemption) bool { return e.Kind == kind })
	for i, e := range exemptions {
		w := waiverRow{Kind: noun, Count: 1, Origin: r.Name, State: "no expiry", Tone: note}
		if i == MaxRows {
			w.Count = len(exemptions) - i
			w.Covers = textfmt.Count(w.Count, "more is", "more are") + " left out. The JSON report has all."
			return append(rows, w)
		}
		w.Name, w.Covers, w.Reason = e.Position.String(), e.Title+": "+e.Covers, e.Reason
		w.Who, w.Day = r.Authors[w.Name].Author, Day(r.Authors[w.Name].Day)
		rows = append(rows, w)
	}
	return rows
}

// baselineRows returns one row with the baseline's counts by rule, or none.
func (p page) baselineRows(r Repository, groups []listing.FindingGroup) []waiverRow {
	debt := where(p.Debt, func(e Debt) bool { return e.Repository == r.Name })
	if len(debt) == 0 {
		return nil
	}
	var counts, owners []string
	for _, rule := range sumDebt(debt, p.Day, func(e Debt) string { return e.Rule }) {
		counts = append(counts, textfmt.Count(rule.Total, "finding of ", "findings of ")+rule.Name)
	}
	oldest := debt[0].Since
	for _, e := range debt {
		owners, oldest = append(owners, e.Owner), min(oldest, e.Since)
	}
	state := "known debt"
	if r.Assumed {
		state = "assumed debt"
	}
	return []waiverRow{{
		Kind: "baseline finding", Count: len(debt), Origin: r.Name, State: state, Tone: note,
		Covers: commaList(counts...), Who: nameList(owners), Day: oldest,
		Groups: where(groups, func(g listing.FindingGroup) bool { return g.Waiver == "baseline" }),
	}}
}

// Title names the row's kind, with the count if the row has no name.
func (w waiverRow) Title() string {
	if w.Name != "" {
		return w.Kind + " " + w.Name
	}
	return textfmt.Count(w.Count, w.Kind, w.Kind+"s")
}

// WaiverCounts counts the repository's open waivers by kind, and its requests apart.
func (r repositoryRow) WaiverCounts() string {
	var kinds, texts []string
	counts := map[string]int{}
	for _, w := range r.Waivers {
		if w.Ended {
			continue
		}
		if w.isRequest() {
			w.Kind = "request"
		}
		if counts[w.Kind] == 0 {
			kinds = append(kinds, w.Kind)
		}
		counts[w.Kind] += w.Count
	}
	for _, kind := range kinds {
		texts = append(texts, textfmt.Count(counts[kind], kind, kind+"s"))
	}
	return commaList(texts...)
}

// Waivers returns the waivers of all repositories, the most urgent first.
func (p page) Waivers() (rows []waiverRow) {
	for _, r := range p.Overview {
		rows = append(rows, r.Waivers...)
	}
	byUrgency := []string{"accepted", "approved", stateActive, stateWaiting, stateSoon, stateOverdue, stateUnapproved, stateExpired}
	slices.SortStableFunc(rows, func(a, b waiverRow) int {
		return cmp.Compare(slices.Index(byUrgency, b.State), slices.Index(byUrgency, a.State))
	})
	return rows
}

// Due returns the waivers that need an action now, in one list for each state.
func (p page) Due() (lists [][]waiverRow) {
	due := where(p.Waivers(), waiverRow.isDue)
	for i, w := range due {
		if i == 0 || w.State != due[i-1].State {
			lists = append(lists, nil)
		}
		lists[len(lists)-1] = append(lists[len(lists)-1], w)
	}
	return lists
}

// RequestScope says which requests a fleet's report has. It is "" for other reports.
func (p page) RequestScope() string {
	if !slices.ContainsFunc(p.Repositories, func(r Repository) bool { return r.Adoption != "" }) {
		return ""
	}
	return "Requests on unmerged branches are listed. This report cannot see requests in forks."
}

// origin names the repository and, for a request that is not merged, its branches.
func origin(repository string, branches []string) string {
	if len(branches) == 0 {
		return repository
	}
	return repository + textfmt.Plural(len(branches), ", branch ", ", branches ") + firstOf(branches, 2)
}

func decidedBy(decision, approver string) string {
	return strings.TrimSuffix(words.State(decision)+" by "+approver, " by ")
}

// businessDays returns "" if the number is not known.
func businessDays(prefix string, days *int) string {
	if days == nil {
		return ""
	}
	return prefix + textfmt.Count(*days, "business day", "business days")
}
