package laws_test

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/changelog"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat"
)

// edited returns a schema with one keyword of one sub-schema drawn anew, or taken away.
func edited(t *rapid.T, s any) any {
	count := 0
	rewrite(inner(s), func(m map[string]any) any { count++; return m })
	at := small(t, 1, max(1, count))
	return with(s, "allOf", rewrite(inner(s), func(m map[string]any) any {
		if at--; at != 0 {
			return m
		}
		if m = maps.Clone(m); len(m) > 0 && rapid.Bool().Draw(t, "remove") {
			delete(m, rapid.SampledFrom(slices.Sorted(maps.Keys(m))).Draw(t, "keyword"))
		} else {
			keyword(t, m, 1)
		}
		return m
	}))
}

// Versions that break have changes, and one that stands alone breaks as they do.
func TestChangelogAgreesWithTheVerdicts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, sem := root(t), rapid.SampledFrom([]evctl.Semantics{strict, lenient}).Draw(t, "semantics")
		old, new := version(s), version(edited(t, s))
		if small(t, 0, 4) == 4 {
			old, new = written(t, s), written(t, root(t))
		}
		log, _, err := changelog.Compare(t.Context(), compat.New(), old, new, sem)
		if err != nil {
			t.Fatal(err)
		}
		for dir, verdict := range map[evctl.Direction]evctl.Verdict{evctl.Backward: log.Backward, evctl.Forward: log.Forward} {
			blamed := slices.ContainsFunc(log.Changes, func(c report.Change) bool { return slices.Contains(c.Breaks, dir) })
			if verdict == evctl.Compatible && blamed || verdict == evctl.Incompatible && !blamed && (len(log.Changes) <= 1 || len(log.Elsewhere) == 0) {
				fatalPair(t, string(dir)+" is "+string(verdict), old, new, log.Changes)
			}
		}
	})
}
