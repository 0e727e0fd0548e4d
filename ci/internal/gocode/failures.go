package gocode

import "github.com/evctl/evctl/lint"

// noteFailures names each part of the analysis that has panicked. Unlike a doubt about one call,
// a failed part can hide a new fault in any change, so every run says so.
func (l linter) noteFailures(a *analysis) {
	for _, p := range a.places {
		if p.Kind == lint.Failed {
			l.out.Code.Failed = true
			l.out.Notef("lint may miss findings: %s", p.Text)
		}
	}
}
