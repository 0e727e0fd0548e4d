//go:build corpus

// Package lint_test measures evctl lint against labelled functions of public
// repositories: how many that must be reported are, how many that must not be
// are, and what a run costs. EVCTL_LINT_CORPUS says where the repositories are,
// EVCTL_LINT_ONLY a part of the name of those to look at, EVCTL which evctl
// to run; EVCTL_LINT_PEERS=1 sets it against go vet and staticcheck.
package lint_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

func TestCorpusLint(t *testing.T) {
	checkouts := os.Getenv("EVCTL_LINT_CORPUS")
	if checkouts == "" {
		checkouts = "/tmp/lintcorpus"
	}
	labels := readLabels(t, checkouts)
	bin := evctltest.Path(t)
	runs := map[string][]*label{}
	for _, l := range labels {
		at := filepath.Join(l.folder(), l.workDir())
		runs[at] = append(runs[at], l)
	}
	for _, at := range slices.Sorted(maps.Keys(runs)) {
		dir := filepath.Join(checkouts, at)
		r, err := lint(bin, dir, []string{"XDG_CACHE_HOME=" + t.TempDir(), "GOCACHE=" + goCache(t)}, "./...")
		if err != nil {
			t.Errorf("%s: %v", at, err)
			continue
		}
		t.Logf("%-90s %s %v %s", at, r.cost, r.Counts, r.Note)
		for _, l := range runs[at] {
			l.found = l.about(r.Findings)
		}
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil && os.Getenv("EVCTL_LINT_PEERS") != "" {
			comparePeers(t, bin, dir, r)
		}
	}
	t.Log("\n" + reportTable(labels) + reportMisses(labels))
	for _, shortfall := range shortfalls(labels, os.Getenv("EVCTL_LINT_ONLY") == "") {
		t.Error(shortfall)
	}
}
