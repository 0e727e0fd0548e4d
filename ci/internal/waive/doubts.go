package waive

import (
	"context"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// traceDoubts lets an undecided call keep its key when the change adds a call of the same callee above it.
// Such keys differ only in a counter. The old call is the one whose source continues as on the base branch.
func (w *Waiver) traceDoubts(ctx context.Context) error {
	groupOf := func(f evctl.Finding) string {
		f.Key = strings.TrimRight(f.Key, "0123456789")
		return f.ID()
	}
	groups := map[string][]*evctl.Finding{}
	for i, f := range w.out.Findings {
		if f.Rule == lintrules.Undecided.ID && len(f.FormerIDs) == 0 && w.Change.Paths[f.Position.File] {
			groups[groupOf(f)] = append(groups[groupOf(f)], &w.out.Findings[i])
		}
	}
	for group, calls := range groups {
		if len(calls) < 2 || !w.Change.HasBase() {
			continue
		}
		old, _ := w.out.BaseFindings(ctx, []evctl.Finding{*calls[0]}) // Inherit reports the error
		old = finding.Filter(old, func(was evctl.Finding) bool { return groupOf(was) == group })
		if len(old) < len(calls) {
			w.restoreKeys(old, calls)
		}
	}
	return ctx.Err()
}

// restoreKeys swaps keys among calls, so that each old key goes to the most similar call.
func (w *Waiver) restoreKeys(old []evctl.Finding, calls []*evctl.Finding) {
	analysed := w.Change.Unmerged()
	for _, was := range old {
		holder := slices.IndexFunc(calls, func(f *evctl.Finding) bool { return f.Key == was.Key })
		if holder < 0 {
			continue
		}
		before, best, longest := wordsFrom(w.Change.Ancestor.Files, was.Position), holder, 0
		for i, f := range calls {
			now, shared := wordsFrom(analysed, f.Position), 0
			for shared < min(len(before), len(now)) && before[shared] == now[shared] {
				shared++
			}
			if shared > longest {
				best, longest = i, shared
			}
		}
		calls[holder].Key, calls[best].Key = calls[best].Key, was.Key
		calls = slices.Delete(calls, best, best+1)
	}
}

// wordsFrom returns the words of a file from a position on. An unreadable file has none.
func wordsFrom(files fs.FS, at evctl.Position) []string {
	data, _ := fs.ReadFile(files, at.File)
	lines := strings.SplitN(string(data), "\n", max(at.Line, 1))
	rest := lines[len(lines)-1]
	return strings.Fields(rest[min(max(at.Column-1, 0), len(rest)):])
}
