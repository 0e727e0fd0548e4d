package ci

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/output/words"
)

// listExceptions adds to a report the exceptions that the change files, edits or relies on.
func (g *gate) listExceptions(ctx context.Context, scope check.Scope, out *report.Report) {
	listed := g.exceptionsInChange(out).Described(out.Findings)
	lacksWords := func(e exceptions.Exception) bool { return e.Waives.Finding == "" && e.ClosedAt.IsZero() }
	if !scope.All && !g.change.Staged && slices.ContainsFunc(listed.Exceptions, lacksWords) {
		scope.All, scope.New = true, false
		whole, _, _ := g.judge(ctx, scope) // if this check fails, the match describes the exception
		listed = listed.Described(whole.Findings)
	}
	for _, e := range listed.Exceptions {
		out.Exemptions = append(out.Exemptions, report.Exemption{
			Kind: report.ByException, Title: exceptionTitle(e, g.options.Now),
			Covers: cmp.Or(e.Waives.String(), "finding "+e.Match.Fingerprint),
			Reason: e.Reason, Position: e.Position, InChange: g.edits(e) || waivesNewFinding(e, out.Findings),
		})
	}
}

func (g *gate) exceptionsInChange(out *report.Report) *exceptions.File {
	listed := &exceptions.File{}
	if g.policy.Exceptions == nil {
		return listed
	}
	reliedOn := map[string]bool{}
	for _, f := range out.Findings {
		if f.Exception != nil && f.Exception.Waives && f.Accepted == nil && g.change.Paths[f.Position.File] {
			reliedOn[f.Exception.ID] = true
		}
	}
	for _, e := range g.policy.Exceptions.Exceptions {
		if reliedOn[e.ID] || g.edits(e) {
			listed.Exceptions = append(listed.Exceptions, e)
		}
	}
	return listed
}

// edits reports whether the change files an exception, or changes its terms.
func (g *gate) edits(e exceptions.Exception) bool {
	was := g.policy.ExceptionRun.Base.Find(e.ID)
	return was == nil || !reflect.DeepEqual(termsOf(*was), termsOf(e))
}

func waivesNewFinding(e exceptions.Exception, found []evctl.Finding) bool {
	return slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Exception != nil && f.Exception.ID == e.ID && f.Baseline == nil })
}

// termsOf returns the fields that decide what an exception waives, and for how long.
func termsOf(e exceptions.Exception) []any {
	return []any{e.Rules, e.Match, e.Decision, e.ExpiresAt, e.ClosedAt}
}

func exceptionTitle(e exceptions.Exception, now time.Time) string {
	rules := strings.Join(e.Rules, ", ")
	if m := e.Match; m.Fingerprint == "" && m.Path == "" && len(m.Operations) == 0 {
		rules += " anywhere in " + cmp.Or(m.Service, m.Subject)
	}
	state, lastDay := e.State(now), e.ExpiresAt.Format(time.DateOnly)
	name := words.State(state)
	switch {
	case state == string(exceptions.Approved):
		name += " until " + lastDay
	case state == string(exceptions.Pending) && !e.ExpiresAt.IsZero():
		name += ", requested until " + lastDay
	}
	if e.Renews != "" {
		name += ", as a renewal of " + e.Renews
	}
	return fmt.Sprintf("%s for %s is %s", e.ID, rules, name)
}
