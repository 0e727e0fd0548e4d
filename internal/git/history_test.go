package git

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
)

func TestHistoryAnswersAlikeHoweverMuchIsRead(t *testing.T) {
	s := newSandbox(t)
	s.Repo("a")
	const odd = "old/:a\n/\n\"*ä"
	one := s.Commit("a", odd, "text", "old-not/x", "1")
	s.Commit("a", "old-not/x", "2")
	s.Git("a", "rm", "-qr", "old")
	moved := Step{Parent: s.Git("a", "rev-parse", "HEAD"), Commit: s.Commit("a", "new/x", "text")}
	s.Commit("a", "new/x", "later")

	for _, searches := range []int{1, maxSearches, 3 * maxSearches} {
		r := s.open("a")
		newest := must(HistoryOf(t.Context(), r, "HEAD", ""))(t)
		var group sync.WaitGroup
		for i := range searches {
			group.Go(func() {
				if _, err := newest.Removals(t.Context(), []string{fmt.Sprint("none", i), "old-not"}); err != nil {
					t.Error(err)
				}
			})
		}
		group.Wait()
		history := must(HistoryOf(t.Context(), r, moved.Commit, ""))(t)
		if got := must(history.Touching(t.Context(), []string{"./old/"}, ""))(t); !slices.Equal(got, []string{one, moved.Commit}) {
			t.Errorf("after %d searches: commits %v", searches, got)
		}
		want := []Removal{{moved, []string{odd}, []string{"new/x"}}}
		if got := must(history.Removals(t.Context(), []string{"new"}))(t); !reflect.DeepEqual(got, want) {
			t.Errorf("after %d searches: removals %q, want %q", searches, got, want)
		}
		if got := must(history.Revisions(t.Context(), "new/x"))(t); len(got) != 2 || got[0].Path != odd {
			t.Errorf("after %d searches: revisions %v", searches, got)
		}
		if len(r.logs) != 1 || history.log.searches > maxSearches+1 {
			t.Errorf("after %d searches: %d logs, %d runs of git", searches, len(r.logs), history.log.searches)
		}
	}
}

func TestWidenReplacesTheDeepestPlaces(t *testing.T) {
	places := []string{"docs/a", "docs/a/b", "evctl.yaml"}
	for i := range maxPlaces {
		places = append(places, fmt.Sprintf("api/events/%d/json", i))
	}
	if got := widen(places); !slices.Equal(got, []string{"api/events", "docs/a", "evctl.yaml"}) {
		t.Errorf("got %v", got)
	}
}

func TestDifferWorksAfterAnError(t *testing.T) {
	s := newSandbox(t)
	s.Repo("a")
	step := Step{Parent: s.Commit("a", "x", "1"), Commit: s.Commit("a", "x", "2")}
	r := s.open("a")
	absent := strings.Repeat("1", len(step.Commit))
	for _, bad := range []Step{{absent, step.Parent}, {step.Commit, absent}} {
		if _, err := bad.Changes(t.Context(), r); err == nil {
			t.Errorf("%v: no error for an absent commit", bad)
		}
	}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := step.Changes(canceled, r); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the context's error", err)
	}
	if got := must(step.Changes(t.Context(), r))(t); !slices.Equal(got, []Change{{Kind: Modified, Path: "x"}}) {
		t.Errorf("got %v", got)
	}
}

func FuzzParseDiffs(f *testing.F) {
	f.Add("a/b.json")
	f.Add("\n:100644 100644 1 2 R100")
	f.Fuzz(func(t *testing.T, text string) {
		parseDiffs(text)
		name := strings.ReplaceAll(text, "\x00", "")
		fields := []string{"empty", "commit", "\n:100644 100644 1 2 R090", name, "new", ":100644 000000 1 0 D", name, ""}
		diffs := parseDiffs(strings.Join(fields, "\x00"))
		want := []Change{{Renamed, "new", name}, {Deleted, name, ""}}
		if len(diffs) != 2 || !slices.Equal(changesOf(diffs[1].edits), want) {
			t.Errorf("got %+v", diffs)
		}
	})
}
