package waivers

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// forCause completes a filing for the finding with a fingerprint, and for the other operations with
// its cause. The match lists operations, versions and values, so that it covers no later ones.
func forCause(filing exceptions.Filing, fingerprint string, all []evctl.Finding) exceptions.Filing {
	named := slices.DeleteFunc(slices.Clone(all), func(f evctl.Finding) bool { return f.ID() != fingerprint })
	// Several new versions may have the fingerprint, each with other content. Each needs its own exception.
	next := named[max(slices.IndexFunc(named, func(f evctl.Finding) bool { return f.Exception == nil }), 0)]
	covered := slices.DeleteFunc(named, func(f evctl.Finding) bool { return f.Digest != next.Digest })
	for _, f := range all {
		if haveOneCause(f, next) && !isFiled(f) {
			covered = append(covered, f)
		}
	}

	scope := exceptionfile.ScopeOf(covered...)
	filing.Rules = []string{next.Rule}
	filing.Waives = exceptions.Describe(covered)
	filing.Match = exceptions.Match{Breaks: scope.Breaks, Values: scope.Values, Digest: scope.Digest, Identity: scope.Identity}
	if len(filing.Waives.Operations) > 1 {
		filing.Match.Service = next.Subject
		filing.Match.Operations = filing.Waives.Operations
	} else {
		filing.Match.Fingerprint = fingerprint
	}
	return filing
}

func haveOneCause(a, b evctl.Finding) bool {
	sameClause := a.Rule == b.Rule && a.Subject == b.Subject && a.Key == b.Key
	return sameClause && a.Cause != "" && a.Cause == b.Cause && a.Outcome == b.Outcome
}

// isFiled reports whether a finding has a pending or approved exception.
func isFiled(f evctl.Finding) bool {
	if f.Exception == nil {
		return false
	}
	state := exceptions.Decision(f.Exception.State)
	return state == exceptions.Pending || state == exceptions.Approved
}
