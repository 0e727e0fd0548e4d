package ui

import (
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

func TestDiffLines(t *testing.T) {
	got := diffLines("1\n2\n3\n4\n5\n-- a\n", "1\r\n2\r\n3\r\n4\r\n5\r\n@@ b\r\n\r\n++")
	want := []diffLine{
		{"gap", "…", 0, 0}, {"same", "3", 3, 3}, {"same", "4", 4, 4}, {"same", "5", 5, 5},
		{"removed", "-- a", 6, 0}, {"added", "@@ b", 0, 6}, {"added", "", 0, 7}, {"added", "++", 0, 8},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	long := strings.Repeat("a\n", 3*maxLines)
	if got := diffLines(long, strings.ReplaceAll(long, "a", "b")); len(got) != maxLines+1 || got[maxLines].Kind != "gap" {
		t.Errorf("a long diff has %d lines, want %d and a note", len(got), maxLines)
	}
}

func TestIndentationIsBounded(t *testing.T) {
	deep := strings.Repeat("[", 500) + strings.Repeat("0,", 10_000) + "0" + strings.Repeat("]", 500)
	if got := pretty(catalog.Content{Text: deep}); got != deep {
		t.Errorf("%d bytes became %d", len(deep), len(got))
	}
	if got := pretty(catalog.Content{Text: `["\"` + deep + `"]`}); !strings.HasPrefix(got, "[\n") {
		t.Error("brackets in a string prevent the indentation")
	}
}

func TestExcerpt(t *testing.T) {
	wide := strings.Repeat("é", 100)
	for _, c := range []struct {
		line string
		at   evctl.Position
		want excerpt
	}{
		{`  "a": 12,`, evctl.Position{Line: 1, Column: 8, EndLine: 1, EndColumn: 10}, excerpt{`"a": `, "12", ","}},
		{"{", evctl.Position{Line: 1, Column: 9, EndLine: 1, EndColumn: 12}, excerpt{"{", "", ""}},
		{wide + " ü " + wide, evctl.Position{Line: 1, Column: 202}, excerpt{"…" + wide[:58] + " ", "ü", " " + wide[:58] + "…"}},
	} {
		if got := *newExcerpt(c.line, c.at); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestNearbyVersions(t *testing.T) {
	versions := make([]catalog.Entry, 1000)
	for i := range versions {
		versions[i].Version = i + 1
	}
	var got []int
	for _, e := range nearby(versions, 9) {
		got = append(got, e.Version)
	}
	if want := []int{1, 0, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 0, 1000}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
