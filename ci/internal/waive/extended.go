package waive

import (
	"context"
	"fmt"
	"strings"

	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
)

// revealedByUpgrade returns the fingerprints of the findings in old code that earlier releases did not report.
func (w *Waiver) revealedByUpgrade(ctx context.Context) (_ map[string]bool, err error) {
	extended := finding.Filter(w.out.Code.Findings(), codefacts.IsExtended)
	old := extended
	if len(extended) > 0 && w.editsCode() {
		if old, err = w.out.BaseFindings(ctx, extended); err != nil {
			return nil, fmt.Errorf("check the base branch for the findings in old code: %w", err)
		}
	}
	index, revealed := match.NewIndex(old), map[string]bool{}
	for _, f := range extended {
		was, onBase := index.Take(f)
		revealed[f.ID()] = onBase && f.Severity <= was.Severity
	}
	return revealed, nil
}

// excuseExtended keeps an upgrade from failing the check of everything. A pull request inherits such findings.
func (w *Waiver) excuseExtended(ctx context.Context) error {
	if !w.Scope.All || !w.Scope.Has(check.Schemas) { // evctl lint keeps the rule's severity
		return nil
	}
	revealed, err := w.revealedByUpgrade(ctx)
	lapsed := match.NewIndex(w.lapsed)
	for i, f := range w.out.Findings {
		if (revealed[f.ID()] || revealed[f.Repeats]) && w.needsAttention(f) && w.inheritable(f) && !lapsed.Mentions(f) {
			w.excuse(&w.out.Findings[i], w.Now)
			w.out.Findings[i].Remedy = strings.TrimPrefix(f.Remedy+"; evctl check --baseline write records this finding in old code", "; ")
		}
	}
	return err
}
