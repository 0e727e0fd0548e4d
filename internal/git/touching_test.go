package git

import (
	"slices"
	"strings"
	"testing"
)

func TestTouching(t *testing.T) {
	s := newSandbox(t)
	s.Repo("a")
	one := s.Commit("a", "x", "1", "y", "1")
	two := s.Commit("a", "x", "2")
	s.Git("a", "checkout", "-q", "-b", "side")
	side := s.Commit("a", "y", "2")
	s.Git("a", "checkout", "-q", "main")
	s.Commit("a", "other", "1")
	s.Git("a", "merge", "-q", "--no-ff", "-m", "merge", "side")
	merge := s.Git("a", "rev-parse", "HEAD")
	s.Git("a", "rm", "-q", "x")
	tip := s.Commit("a")

	r := s.open("a")
	for _, c := range []struct {
		first, paths, since string
		want                []string
	}{
		{one, "x", "", []string{two, tip}},
		{one, "x y", "", []string{two, merge, tip}},
		{two, "x y", "", []string{merge, tip}},
		{two, "x y", two, []string{merge, tip}},
		{side, "x y", side, []string{merge, tip}},
		{side, "x y", "", []string{merge, tip}},
	} {
		history := must(HistoryOf(t.Context(), r, tip, c.since))(t)
		got, err := history.Touching(t.Context(), strings.Fields(c.paths), c.first)
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}
