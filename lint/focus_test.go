package lint_test

import (
	"path"
	"reflect"
	"slices"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
)

// The runs share a cache, so each also meets the narrower judgement of the one before.
func TestFocusReportsWhatAFullRunReports(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	dir := t.TempDir()
	extractArchive(t, "testdata/transactions.txtar", dir)
	extractArchive(t, "testdata/costly.txtar", dir)
	run := func(o lint.Options) lint.Result {
		o.Root = dir
		r, err := lint.Run(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	full := run(lint.Options{NoCache: true})
	for _, changed := range []string{"adapter/adapter.go", "orm/orm.go", "outbox/outbox.go", "api/api.go", "generated/store.go"} {
		focused := run(lint.Options{Changed: []string{changed}, Focus: &lint.Focus{Folders: []string{"unit"}}})
		isAsked := func(at evctl.Position) bool {
			return path.Dir(at.File) == "unit" || slices.Contains(focused.Affected, path.Dir(at.File))
		}
		reported := func(r lint.Result) []any {
			findings := slices.DeleteFunc(slices.Clone(r.Findings), func(f evctl.Finding) bool {
				passes := slices.ContainsFunc(f.Related, func(r evctl.Related) bool { return path.Dir(r.File) == path.Dir(changed) })
				return !passes && !isAsked(f.Position)
			})
			return []any{findings, slices.DeleteFunc(slices.Clone(r.Safe), func(a link.Answer) bool { return !isAsked(a.Position) })}
		}
		if got, want := reported(focused), reported(full); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", changed, got, want)
		}
		if len(focused.Safe) >= len(full.Safe) {
			t.Errorf("%s: %d proofs of %d, want fewer", changed, len(focused.Safe), len(full.Safe))
		}
	}
	for _, below := range []string{"docs", "unit", "."} {
		focused := run(lint.Options{Focus: &lint.Focus{Below: []string{below}}})
		isElsewhere := func(f evctl.Finding) bool { return below != "." && path.Dir(f.Position.File) != below }
		got := slices.DeleteFunc(focused.Findings, isElsewhere)
		want := slices.DeleteFunc(slices.Clone(full.Findings), isElsewhere)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("below %s: got %v, want %v", below, got, want)
		}
		hasCode := below != "docs"
		if hasFacts := reflect.DeepEqual(focused.Facts, full.Facts); hasFacts != hasCode {
			t.Errorf("below %s: has the facts of a full run: %t, want %t", below, hasFacts, hasCode)
		}
	}
	if after := run(lint.Options{}); len(after.Findings) != len(full.Findings) || len(after.Safe) != len(full.Safe) {
		t.Errorf("a full run after the focused ones has %d findings and %d proofs, want %d and %d", len(after.Findings), len(after.Safe), len(full.Findings), len(full.Safe))
	}
}
