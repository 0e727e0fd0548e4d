package inventory

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/listing"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/schema/discover"
)

// maxListed limits the findings that a group lists, so that the page and the JSON stay small.
const maxListed = 50

// findingGroups groups the errors and warnings of the check.
func (s *source) findingGroups() (groups []listing.FindingGroup) {
	type key struct {
		rule, waiver, waivedBy string
		severity               evctl.Severity
	}
	indexes := map[key]int{}
	for _, f := range s.report.Findings {
		if f.Severity < evctl.Warning {
			continue
		}
		k := key{rule: f.Rule, severity: f.Severity}
		k.waiver, k.waivedBy = waiverOf(f)
		if _, seen := indexes[k]; !seen {
			indexes[k] = len(groups)
			groups = append(groups, listing.FindingGroup{
				Repository: s.name, Rule: f.Rule, Kind: findingKind(f), Severity: f.Severity, Waiver: k.waiver, WaivedBy: k.waivedBy, Fix: advice(f.Rule, f.Remedy),
			})
		}
		g := &groups[indexes[k]]
		g.Count++
		if g.Fix != advice(f.Rule, f.Remedy) { // the remedy of one finding can be wrong for another
			g.Fix = advice(f.Rule, "")
		}
		g.Consumers = distinct(append(g.Consumers, f.Consumers...))
		if len(g.Listed) < maxListed {
			g.Listed = append(g.Listed, listing.Finding{Subject: f.Subject, Message: f.Message, Location: s.location(f.Position), URL: s.link(f.Position)})
		}
	}
	return groups
}

// location formats a position. An assumed file is not in the repository, so its lines mean nothing to the team.
func (s *source) location(at evctl.Position) string {
	if slices.Contains(s.assumed, at.File) {
		return at.File + " (assumed)"
	}
	return at.String()
}

// advice returns a remedy, which may be empty, and the command that explains its rule.
func advice(rule, remedy string) string {
	pointer := "See evctl explain " + rule + "."
	if remedy == "" {
		return pointer
	}
	return "Fix: " + remedy + ". " + pointer
}

func findingKind(f evctl.Finding) string {
	switch {
	case finding.Family(f) == "compat" && f.Severity == evctl.Error:
		return listing.BreakFinding
	case isDualWrite(f.Rule):
		return listing.DualWriteFinding
	case finding.Family(f) == "rfc":
		return listing.StandardFinding
	}
	return listing.OtherFinding
}

func isDualWrite(rule string) bool {
	return slices.Contains([]string{"lint/dual-write", "lint/publish-in-tx", "lint/outbox-wrong-handle"}, rule)
}

func (s *source) dualWritesDue() (due dashboard.Day) {
	for _, f := range s.report.Findings {
		if f.Exception != nil && f.Exception.Waives {
			f.Due = f.Exception.Expires
		}
		if isDualWrite(f.Rule) && !f.Ignored() {
			due = earlier(due, dashboard.Day(cmp.Or(f.Due, f.Overdue)))
		}
	}
	return due
}

func waiverOf(f evctl.Finding) (kind, id string) {
	switch {
	case f.Accepted != nil:
		return "accepted", f.Accepted.ID
	case f.Exception != nil && f.Exception.Waives:
		return "exception", f.Exception.ID
	case f.Ignored():
		return "ignore", ""
	case f.Baseline != nil:
		return "baseline", ""
	}
	return "", ""
}

// exemptionAuthors returns the authorship of the exemptions by location, as far as git knows it.
func (s *source) exemptionAuthors(ctx context.Context) map[string]listing.Authorship {
	authors := map[string]listing.Authorship{}
	byFile := map[string]map[int]git.LineAuthor{}
	for _, e := range s.report.Exemptions {
		at := e.Position
		if _, isRead := byFile[at.File]; !isRead {
			byFile[at.File], _ = git.LineAuthors(ctx, s.repo, at.File) // an untracked file has no authors
		}
		if author, ok := byFile[at.File][at.Line]; ok {
			authors[at.String()] = listing.Authorship{Author: author.Name, Day: string(dashboard.DayOf(author.Time))}
		}
	}
	return authors
}

// snapshot records the findings for a comparison with another day.
func (s *source) snapshot() listing.History {
	h := listing.History{Repository: s.name, Limits: s.limits()}
	for _, f := range s.report.Findings {
		t := listing.Tracked{Rule: f.Rule, Kind: findingKind(f), Location: s.location(f.Position), Day: string(dashboard.DayOf(s.Now))}
		t.Settled = f.Accepted != nil || f.Ignored() || f.Severity < evctl.Warning || gapFamily(f) != "" || f.Rule == "lint/undecided"
		t.Keys = [3]string{digest(f.Rule, f.Subject, f.Message), f.ID(), digest(f.Rule, f.Path, f.Key)}
		switch family := finding.Family(f); {
		case family == "compat":
			t.Scopes = []string{"subject " + f.Subject}
		case family == "lint":
			t.Scopes = []string{"lint", fileScope(f.Position.File)}
			lines := strings.Split(string(discover.Read(s.files, f.Position.File)), "\n")
			t.Keys[2] = digest(t.Kind, strings.Fields(lines[min(max(f.Position.Line, 1), len(lines))-1]))
		case match.IsFailure(f):
			t.Scopes = []string{f.Rule + " " + f.Subject, "exemptions", "lint", fileScope(f.Position.File)}
		}
		if t.Scopes != nil {
			h.Findings = append(h.Findings, t)
		}
	}
	return h
}
