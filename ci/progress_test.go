package ci

import (
	"fmt"
	"slices"
	"testing"
)

func TestProgressCountsTheSubjectsOfEachStep(t *testing.T) {
	t.Parallel()
	r := newRepo(t).commit("paid.avsc", `"long"`).commit("sent.avsc", `"long"`).commit("paid.avsc", `"string"`)
	var told []string
	o := Options{Dir: r.root, All: true, NoForecast: true, Progress: func(step string, done, total int) {
		told = append(told, fmt.Sprintf("%s %d/%d", step, done, total))
	}}
	want := []string{"comparing versions 0/2", "comparing versions 1/2", "comparing versions 2/2"}
	if _, err := Run(t.Context(), o); err != nil || !slices.Equal(told, want) {
		t.Errorf("Run told %q, want %q; error: %v", told, want, err)
	}
	told, want = nil, append(want, "recording breaks 0/1", "recording breaks 1/1")
	if _, err := Try(t.Context(), o); err != nil || !slices.Equal(told, want) {
		t.Errorf("Try told %q, want %q; error: %v", told, want, err)
	}
}
