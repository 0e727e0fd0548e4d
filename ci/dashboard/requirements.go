package dashboard

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/standard"
)

// card returns the service's scorecard. A report without one can show that a
// requirement fails, but never that it holds.
func (s Service) card() Card {
	if len(s.Requirements) > 0 {
		return s.Card
	}
	card := Card{Requirements: UnknownRequirements()}
	for _, v := range s.Verdicts {
		if v.Outcome != Fail && v.Outcome != Waived {
			continue
		}
		number := requirement.NumberOf(v.Clause)
		card.Findings = append(card.Findings, Finding{Requirement: number, State: standard.Fails, Clause: v.Clause, Message: v.Why, Fix: "See evctl explain " + v.Clause + "."})
		if number > 0 {
			r := &card.Requirements[number-1]
			r.Waived = v.Outcome == Waived && (r.Waived || r.State != standard.Fails)
			r.State = standard.Fails
		}
	}
	card.Findings = append(card.Findings, Finding{State: standard.NotKnown,
		Message: "the stored report does not assess the requirements", Fix: "Run evctl report on the repository."})
	return card
}

// A serviceRow is a service by the seven requirements, or a repository without services.
type serviceRow struct {
	Name, Owner, Repository string
	Absent                  bool // the row is a repository without services
	Cells                   []requirementCell
	Operations              operationCounts
	Findings                []findingRow
	More                    int // findings that the row leaves out
	Fails, Waived, Unknown  int // requirements
}

type requirementCell struct {
	Requirement
	Title, Text string
	Tone        tone
	Anchor      string // of the finding that explains the state
}

type findingRow struct {
	Finding
	Anchor, Title, Label string
	Tone                 tone
}

// FindingGroups joins successive findings of one clause, so that their advice is given once.
func (row serviceRow) FindingGroups() (groups [][]findingRow) {
	var previous findingRow
	for i, f := range row.Findings {
		continues := i > 0 && f.Anchor == "" && f.Clause == previous.Clause && f.Label == previous.Label
		if !continues {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], f)
		previous = f
	}
	return groups
}

// maxFindings bounds the findings shown for one requirement of one service.
const maxFindings = 10

// serviceRows lists services and repositories without any, the worst first.
func (d *Dashboard) serviceRows() []serviceRow {
	var rows []serviceRow
	hasServices := map[string]bool{}
	for _, s := range d.Services {
		hasServices[s.Repository] = true
		row, card := serviceRow{Name: s.Name, Owner: s.Owner, Repository: s.Repository}, s.card()
		card.Findings = slices.Clone(card.Findings)
		for i, f := range card.Findings {
			card.Findings[i].Cause = s.causeOf(f)
		}
		row.fill(len(rows), card)
		row.Operations = countOperations(card, s.Mutating, false)
		rows = append(rows, row)
	}
	for _, r := range d.Repositories {
		if !hasServices[r.Name] {
			row := serviceRow{Name: r.Name, Repository: r.Name, Absent: true}
			row.fill(len(rows), Card{Requirements: UnknownRequirements()})
			rows = append(rows, row)
		}
	}
	slices.SortStableFunc(rows, func(a, b serviceRow) int {
		return cmp.Or(cmp.Compare(b.Fails, a.Fails), cmp.Compare(b.Waived, a.Waived), cmp.Compare(b.Unknown, a.Unknown))
	})
	return rows
}

// fill adds the findings and the cells that link to them. id is unique to the row.
func (row *serviceRow) fill(id int, card Card) {
	titles := map[int]string{}
	for _, r := range requirement.All() {
		titles[r.Number] = fmt.Sprintf("%d. %s", r.Number, r.Title)
	}
	anchors, counts, causes := map[int]string{}, map[int]int{}, map[int]Cause{}
	for _, f := range card.Findings {
		causes[f.Requirement] = cmp.Or(causes[f.Requirement], f.Cause)
		if counts[f.Requirement]++; counts[f.Requirement] > maxFindings {
			row.More++
			continue
		}
		shown := findingRow{Finding: f, Title: titles[f.Requirement]}
		shown.Label, shown.Tone = label(f.State, f.Cause)
		// Requirement 0 explains the unknown cells that have no finding of their own.
		if anchors[f.Requirement] == "" && (f.Requirement > 0 || f.State == standard.NotKnown) {
			shown.Anchor = fmt.Sprintf("finding-%d-%d", id, f.Requirement)
			anchors[f.Requirement] = shown.Anchor
		}
		row.Findings = append(row.Findings, shown)
	}
	for _, r := range card.Requirements {
		c := requirementCell{Requirement: r, Title: titles[r.Number], Text: string(r.State), Tone: toneOf(r.State), Anchor: anchors[r.Number]}
		switch {
		case r.State == standard.Fails && r.Waived:
			c.Text, c.Tone = "fails, waived", note
			row.Waived++
		case r.State == standard.Fails:
			row.Fails++
		case r.State == standard.NotKnown:
			c.Anchor = or(c.Anchor, anchors[0])
			cause := cmp.Or(causes[r.Number], causes[0])
			c.Text, c.Tone = label(r.State, cause)
			row.Unknown++
			if cause == Unreadable {
				c.Tone += " unread"
			}
		case r.Basis != "":
			c.Text += ", " + requirement.Basis(r.Basis, r.Proven) + requirement.AnalyzerNote(r.Analyzer)
		}
		row.Cells = append(row.Cells, c)
	}
}

func toneOf(state standard.State) tone {
	switch state {
	case standard.Holds:
		return good
	case standard.Fails:
		return bad
	case standard.NotKnown:
		return warn
	}
	return mute
}

// operationCounts are operations by state. Unclassified ones also count in their state.
type operationCounts struct{ Total, Comply, Fail, Unclassified int }

func (c operationCounts) plus(o operationCounts) operationCounts {
	return operationCounts{c.Total + o.Total, c.Comply + o.Comply, c.Fail + o.Fail, c.Unclassified + o.Unclassified}
}

// Unknown returns how many operations neither comply nor fail.
func (c operationCounts) Unknown() int { return max(0, c.Total-c.Comply-c.Fail) }

// countOperations counts a service's mutating operations, or those that move money.
func countOperations(card Card, stored *Coverage, money bool) (c operationCounts) {
	if len(card.Operations) == 0 && stored != nil {
		// Earlier releases counted an operation as compliant on its key clauses alone.
		c.Total = stored.Total
		if slices.ContainsFunc(card.Requirements, func(r Requirement) bool { return r.State == standard.Fails }) {
			c.Fail = max(0, stored.Total-stored.Compliant)
		}
	}
	for _, o := range card.Operations {
		if o.Unclassified {
			c.Unclassified++
		}
		if money && !o.Money {
			continue
		}
		c.Total++
		switch o.State {
		case standard.Holds:
			c.Comply++
		case standard.Fails:
			c.Fail++
		}
	}
	return c
}
