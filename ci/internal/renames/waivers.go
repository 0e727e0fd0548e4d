package renames

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
)

// waivers tells which findings are worth a search.
type waivers struct {
	rules  map[string]bool
	scopes map[match.Target][]match.Scope // of the baseline and the approved exceptions
}

// newWaivers takes nil for a missing file.
func newWaivers(known *baseline.File, filed *exceptions.File) *waivers {
	w := &waivers{map[string]bool{}, map[match.Target][]match.Scope{}}
	for _, e := range cmp.Or(known, &baseline.File{}).Entries {
		w.rules[e.Rule] = true
		w.scopes[match.Target{Rule: e.Rule, Name: e.ID}] = []match.Scope{{}}
	}
	for _, e := range cmp.Or(filed, &exceptions.File{}).Exceptions {
		m := e.Match
		coversService := m.Service != "" && m.Path == "" && len(m.Operations)+len(m.Values) == 0
		if coversService || !e.ClosedAt.IsZero() {
			continue
		}
		for _, rule := range e.Rules {
			w.rules[rule] = true
			if e.Decision == exceptions.Approved && m.Service == "" {
				target := match.Target{Rule: rule, Name: m.Fingerprint, Subject: m.Subject, Path: m.Path}
				w.scopes[target] = append(w.scopes[target], match.Scope{Values: m.Values})
			}
		}
	}
	return w
}

// mayKnowOtherwise reports whether a finding's rule has waivers, and none has a known name of the finding.
func (w *waivers) mayKnowOtherwise(f evctl.Finding) bool {
	covers := func(s match.Scope) bool { return s.Excess(f) == "" }
	isNamed := func(t match.Target) bool { return slices.ContainsFunc(w.scopes[t], covers) }
	hasWaivers := w.rules[f.Rule] || w.rules[codefacts.OppositeRule(f.Rule)]
	return hasWaivers && !slices.ContainsFunc(match.Targets(f, ""), isNamed)
}
