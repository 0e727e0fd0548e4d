package waivers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/match"
)

// forCause completes a filing for the finding with a fingerprint, and for the other operations with
// its cause. The match lists operations, versions and values, so that it covers no later ones.
func forCause(filing exceptions.Filing, fingerprint string, checked *report.Report) exceptions.Filing {
	named := requested(fingerprint, checked)
	// Several new versions may have the fingerprint, each with other content. Each needs its own exception.
	next := named[max(slices.IndexFunc(named, func(f evctl.Finding) bool { return f.Exception == nil }), 0)]
	covered := slices.DeleteFunc(named, func(f evctl.Finding) bool { return f.Digest != next.Digest })
	for _, f := range checked.Findings {
		if haveOneCause(f, next) && mayJoin(f, next) {
			covered = append(covered, f)
		}
	}

	scope := match.ScopeOf(covered...)
	filing.Rules = []string{next.Rule}
	filing.Waives = exceptions.Describe(covered)
	filing.Match = exceptions.Match{Breaks: scope.Breaks, Values: scope.Values, Digest: scope.Digest, Identity: scope.Identity}
	if len(filing.Waives.Operations) > 1 {
		filing.Match.Service = next.Subject
		filing.Match.Operations = filing.Waives.Operations
	} else {
		filing.Match.Fingerprint = fingerprint
	}
	if next.Identity != "" {
		addBreaks(&filing, next, checked.SameCause(fingerprint))
	}
	return filing
}

// requested returns the findings with a fingerprint. If one of them is new and open, the known ones are left out.
func requested(fingerprint string, checked *report.Report) []evctl.Finding {
	named := slices.DeleteFunc(slices.Clone(checked.Findings), func(f evctl.Finding) bool { return f.ID() != fingerprint })
	if slices.ContainsFunc(named, func(f evctl.Finding) bool { return !f.Waived() && !isKnown(f) }) {
		return slices.DeleteFunc(named, isKnown)
	}
	return named
}

// pendingFor returns the id of a pending exception if every requested finding has one, and otherwise "".
func pendingFor(fingerprint string, checked *report.Report) (id string) {
	for _, f := range requested(fingerprint, checked) {
		if f.Accepted != nil || f.Exception == nil || exceptions.Decision(f.Exception.State) != exceptions.Pending {
			return ""
		}
		id = f.Exception.ID
	}
	return id
}

// addBreaks extends the filing for a break to the others of its cause, such as the removal and the
// addition that make up a rename.
func addBreaks(filing *exceptions.Filing, named evctl.Finding, sameCause []evctl.Finding) {
	identities, words := []string{named.Identity}, []string{filing.Waives.Finding}
	consumers := slices.Clone(filing.Waives.Consumers)
	for _, f := range sameCause {
		if f.Identity == "" || !mayJoin(f, named) || slices.Contains(identities, f.Identity) {
			continue
		}
		identities = append(identities, f.Identity)
		words = append(words, f.Message)
		consumers = append(consumers, f.Consumers...)
		if !slices.Contains(filing.Rules, f.Rule) {
			filing.Rules = append(filing.Rules, f.Rule)
		}
	}
	const maxWorded = 3
	if more := len(words) - maxWorded; more > 0 {
		words = append(words[:maxWorded], fmt.Sprintf("and %d more", more))
	}
	slices.Sort(consumers)
	filing.Waives.Consumers = slices.Compact(consumers)
	filing.Match.Identity = strings.Join(identities, " ")
	filing.Waives.Finding = strings.Join(words, "; ")
}

func haveOneCause(a, b evctl.Finding) bool {
	sameClause := a.Rule == b.Rule && a.Subject == b.Subject && a.Key == b.Key
	return sameClause && a.Cause != "" && a.Cause == b.Cause && a.Outcome == b.Outcome
}

// mayJoin reports whether the request for the named finding may cover f too. New and known findings
// never share a request, because the known ones would hide the new ones from the approver.
func mayJoin(f, named evctl.Finding) bool { return !isFiled(f) && isKnown(f) == isKnown(named) }

// isKnown reports whether a finding is inherited from the base branch, is in the baseline, or has outlived an exception.
func isKnown(f evctl.Finding) bool {
	return f.Baseline != nil || f.Exception != nil && f.Exception.State == exceptions.Expired
}

// isFiled reports whether a finding has a pending or approved exception.
func isFiled(f evctl.Finding) bool {
	if f.Exception == nil {
		return false
	}
	state := exceptions.Decision(f.Exception.State)
	return state == exceptions.Pending || state == exceptions.Approved
}
