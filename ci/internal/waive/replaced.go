package waive

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/jvmtext"
	"github.com/evctl/evctl/lint/jvm"
)

// traceReplaced gives the baseline entry of a dual write that is gone to the one that replaces it.
func (w *Waiver) traceReplaced(ctx context.Context, known *baseline.File) error {
	found := w.out.Findings
	// A call far from the change is not reported, but still needs its entry.
	far := slices.DeleteFunc(w.out.Code.Findings(), match.NewIndex(found).Mentions)
	calls := finding.Filter(append(far, found...), finding.IsDualWrite)
	inUse := known.Shrink(calls, func(string) bool { return true })
	var gone []evctl.Finding
	for _, e := range known.Entries {
		was := evctl.Finding{Rule: e.Rule, Subject: e.Subject, Site: e.ID, Severity: evctl.Error}
		if finding.IsDualWrite(was) && !slices.ContainsFunc(inUse.Entries, func(used baseline.Entry) bool { return used.ID == e.ID }) {
			gone = append(gone, was)
		}
	}
	known.Mark(calls)
	if err := w.markGrowth(ctx, calls); err != nil {
		return err
	}
	added := finding.Filter(calls, func(f evctl.Finding) bool { return !f.Waived() && !w.out.Introduced[f.ID()] })
	finding.PairDualWrites(gone, added, func(was, now evctl.Finding) {
		if jvm.IsSource(now.Position.File) && !match.NewIndex(w.out.Code.JVM.Base).Mentions(now) {
			before, after := w.sinkCalls(w.Change.Ancestor, was.Subject, now), w.sinkCalls(w.Change.Head, now.Subject, now)
			if len(after) == 0 || len(after) > len(before) || slices.ContainsFunc(after, func(c string) bool { return !slices.Contains(before, c) }) {
				return // the base branch has no classes, and its sources do not show that the entry was in use
			}
		}
		for i, f := range found {
			if f.ID() == now.ID() || f.Repeats == now.ID() {
				found[i].FormerIDs = append(slices.Clip(f.FormerIDs), was.Site)
			}
		}
	})
	return nil
}

// sinkCalls lists as receiver.name each call of a finding's sink that a JVM method reaches, going by names in the source.
func (w *Waiver) sinkCalls(state change.Snapshot, method string, f evctl.Finding) []string {
	declaration, call := regexp.MustCompile(`[\w>\]] +(\w+)\([^{};]*?\)[^(){};=]*[{=]`), regexp.MustCompile(`(?:(\w+)\s*(?:[?!]*\.|::))?(\w+)\s*[()]`)
	bodies, reached := map[string]string{}, map[string][]string{}
	paths := slices.DeleteFunc(slices.Collect(maps.Keys(w.Change.Paths)), func(file string) bool { return !jvm.IsSource(file) })
	for _, step := range f.Related {
		paths = append(paths, step.File)
	}
	for _, file := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		code, _ := jvmtext.WithoutComments(string(discover.Read(state.Files, file)))
		for _, at := range declaration.FindAllStringSubmatchIndex(code, -1) {
			bodies[code[at[2]:at[3]]] += code[at[3]:][:jvmtext.StatementEnd(code[at[3]:])]
		}
	}
	var follow func(name string) []string
	follow = func(name string) (calls []string) {
		body := bodies[name]
		delete(bodies, name) // ends a recursion
		for _, c := range call.FindAllStringSubmatch(body, -1) {
			if calls = append(calls, follow(c[2])...); len(reached[c[2]]) == 0 && strings.HasSuffix(f.Path, "."+c[2]) {
				calls = append(calls, c[1]+"."+c[2])
			}
		}
		reached[name] = append(reached[name], calls...)
		return reached[name]
	}
	return follow(method[strings.LastIndex(method, ".")+1:])
}

// editsCode reports whether an analysis of the base branch's code may give other findings.
func (w *Waiver) editsCode() bool {
	return w.Change.HasBase() && (w.Change.Touches(change.IsGo) || w.Change.Touches(change.IsPython))
}

// markGrowth marks as introduced the calls that the change adds to a function with an unlisted call.
// The entry for such a call is stale, or belongs to the unlisted call.
func (w *Waiver) markGrowth(ctx context.Context, calls []evctl.Finding) error {
	hasUnlisted := map[string]bool{}
	for _, f := range calls {
		isReported := func(r evctl.Finding) bool { return r.Position == f.Position }
		if !f.Waived() && !jvm.IsSource(f.Position.File) && slices.ContainsFunc(w.out.Findings, isReported) { // the base branch has no classes
			hasUnlisted[f.Subject] = true
		}
	}
	if len(hasUnlisted) == 0 || !w.editsCode() {
		return nil
	}
	old, err := w.out.BaseFindings(ctx, calls)
	if err != nil {
		return fmt.Errorf("check the base branch for the dual writes that are known: %w", err)
	}
	index := match.NewIndex(old)
	for _, f := range calls {
		if _, onBase := index.Take(f); !onBase && hasUnlisted[f.Subject] {
			w.out.Introduced[f.ID()] = true
		}
	}
	return nil
}
