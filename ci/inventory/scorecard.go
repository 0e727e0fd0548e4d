package inventory

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
)

// card assesses a service by the seven requirements.
func (s *source) card(of contracts.Service) (card dashboard.Card) {
	assessment := requirement.Assess(of.Verdicts, of.Unclassified...)
	for _, v := range of.Verdicts {
		if v.Outcome == verdict.Fail || v.Outcome == verdict.Waived {
			f := dashboard.Finding{Requirement: requirement.NumberOf(v.Clause), State: standard.Fails, Clause: v.Clause, Message: describe(v), Fix: s.fix(v.Rule)}
			card.Findings = append(card.Findings, s.locate(f, v.Position, of.File))
		}
	}
	for i, status := range assessment.Requirements {
		card.Requirements = append(card.Requirements, dashboard.Requirement{Number: i + 1, State: status.State, Basis: string(status.Evidence), Proven: status.Proven, Waived: status.Waived, Analyzer: status.Analyzer})
		hasFinding := slices.ContainsFunc(card.Findings, func(f dashboard.Finding) bool { return f.Requirement == i+1 })
		failsByAbsence := status.State == standard.Fails && !hasFinding
		if status.State != standard.NotKnown && !failsByAbsence {
			continue
		}
		f, at := dashboard.Finding{Requirement: i + 1, State: status.State, Clause: status.Clause, Message: status.Next}, evctl.Position{}
		if v := status.Verdict; v != nil {
			f.Fix, f.Cause, at = "See evctl explain "+v.Rule+".", causeOf(status), v.Position
		}
		card.Findings = append(card.Findings, s.locate(f, at, of.File))
	}
	for _, o := range assessment.Operations {
		card.Operations = append(card.Operations, dashboard.Operation{Name: o.Name, State: o.State, Money: o.Money, Unclassified: o.Unclassified})
	}
	for _, step := range requirement.Steps(of.Verdicts, assessment) {
		card.Steps = append(card.Steps, dashboard.Step{Clause: step.Clause, Test: step.Test, State: step.State, Cause: causeOf(step.Status), Message: step.Next, Operations: step.Operations, Alone: step.Alone})
	}
	dateCard(&card, of.Verdicts)
	slices.SortStableFunc(card.Findings, func(a, b dashboard.Finding) int { return a.Requirement - b.Requirement })
	return card
}

// causeOf tells who holds up a status that is not known.
func causeOf(s requirement.Status) dashboard.Cause {
	switch {
	case s.State != standard.NotKnown:
		return ""
	case s.Verdict.Unreadable():
		return dashboard.Unreadable
	}
	return dashboard.NotActed
}

// unreadable adds a row for each contract that cannot be read, named after its file.
func (s *source) unreadable(result contracts.Result) {
	org := s.config.Org
	seen := map[string]bool{org.Topics: true, org.Replay: true, org.Quarantine: true}
	for _, f := range result.Invalid {
		if result.Seen == len(result.Services) || seen[f.Position.File] {
			continue
		}
		seen[f.Position.File] = true
		row := dashboard.Service{Repository: s.name, Name: f.Position.File}
		finding := dashboard.Finding{State: standard.NotKnown, Cause: dashboard.NotActed, Message: f.Message, Fix: s.fix(f.Rule)}
		row.Card = dashboard.Card{Requirements: dashboard.UnknownRequirements(), Findings: []dashboard.Finding{s.locate(finding, f.Position, "")}}
		s.out.Services = append(s.out.Services, row)
	}
}

// fix returns the two paragraphs after the summary on a rule's page, because either can have the remedy.
func (s *source) fix(id string) string {
	if fix, ok := s.fixes[id]; ok {
		return fix
	}
	rule, _ := ci.FindRule(id)
	paragraphs := strings.Split(rule.Doc, "\n\n")
	isListOrTable := func(p string) bool { return strings.HasPrefix(p, "- ") || strings.HasPrefix(p, "|") }
	prose := slices.DeleteFunc(paragraphs[1:min(3, len(paragraphs))], isListOrTable)
	fix := plainText(strings.Join(append(prose, advice(id, "")), " "))
	s.fixes[id] = fix
	return fix
}

// plainText returns a paragraph of Markdown as one line, without code marks and with each link as its text.
func plainText(paragraph string) string {
	text := regexp.MustCompile(`\[([^\]]+)\]\([^)]+\)`).ReplaceAllString(paragraph, "$1")
	return strings.Join(strings.Fields(strings.ReplaceAll(text, "`", "")), " ")
}

// locate sets a finding's location; without a position, it is the fallback file.
func (s *source) locate(f dashboard.Finding, at evctl.Position, fallback string) dashboard.Finding {
	if at.File == "" {
		at = evctl.Position{File: fallback}
	}
	f.Location, f.URL = s.location(at), s.link(at)
	return f
}

// link returns the address of a position. An assumed file has none.
func (s *source) link(at evctl.Position) string {
	if slices.Contains(s.assumed, at.File) {
		return ""
	}
	return fileURL(s.origin, s.commit, at)
}

// fileURL returns the address of a position on GitHub or GitLab, without the origin's
// credentials; empty for other hosts.
func fileURL(origin, commit string, at evctl.Position) string {
	if !strings.Contains(origin, "://") {
		origin = "ssh://" + strings.Replace(origin, ":", "/", 1) // git@host:owner/name
	}
	u, err := url.Parse(origin)
	if err != nil || commit == "" || at.File == "" || !strings.Contains(u.Host, "github.") && !strings.Contains(u.Host, "gitlab.") {
		return ""
	}
	link := url.URL{Scheme: "https", Host: u.Hostname(), Path: strings.TrimSuffix(strings.TrimSuffix(u.Path, "/"), ".git") + "/blob/" + commit + "/" + at.File}
	if u.Scheme == "https" {
		link.Host = u.Host
	}
	if at.Line > 0 {
		link.Fragment = fmt.Sprintf("L%d", at.Line)
	}
	return link.String()
}

// deadlines returns the last days for what moves money and for the rest; none without a day of adoption.
func deadlines(adopted time.Time) (half, full time.Time) {
	if adopted.IsZero() {
		return half, full
	}
	half = exceptions.LatestExpiry(adopted) // the end of the second quarter after
	return half, exceptions.LatestExpiry(half)
}

// coverage counts the operations that comply: those that move money, and all.
func coverage(operations []dashboard.Operation, adopted time.Time) (money, mutating *dashboard.Coverage) {
	half, full := deadlines(adopted)
	count := func(c *dashboard.Coverage, o dashboard.Operation, due time.Time) *dashboard.Coverage {
		if c == nil {
			c = &dashboard.Coverage{Due: dashboard.DayOf(due)}
		}
		if c.Total++; o.State == standard.Holds {
			c.Compliant++
		}
		return c
	}
	for _, o := range operations {
		if mutating = count(mutating, o, full); o.Money {
			money = count(money, o, half)
		}
	}
	return money, mutating
}
