//go:build corpus

// Package lint_test measures evctl lint against labelled functions of public
// repositories: how many that must be reported are, how many that must not be
// are, and what a run costs. EVCTL_LINT_CORPUS says where the repositories are,
// EVCTL_LINT_ONLY a part of the name of those to look at, EVCTL which evctl
// to run; EVCTL_LINT_PEERS=1 sets it against go vet and staticcheck.
package lint_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/evctl/evctl/tests/evctltest"
)

func TestCorpusLint(t *testing.T) {
	checkouts := os.Getenv("EVCTL_LINT_CORPUS")
	if checkouts == "" {
		checkouts = "/tmp/lintcorpus"
	}
	labels := readLabels(t, checkouts)
	bin := evctltest.Path(t)
	modules := map[string][]*label{}
	var order []string
	for _, l := range labels {
		at := filepath.Join(l.folder(), l.module)
		if modules[at] == nil {
			order = append(order, at)
		}
		modules[at] = append(modules[at], l)
	}
	slices.Sort(order)
	for _, at := range order {
		group := modules[at]
		root, module := filepath.Join(checkouts, group[0].folder()), group[0].module
		r, err := lint(bin, root, module, []string{"XDG_CACHE_HOME=" + t.TempDir(), "GOCACHE=" + goCache(t)})
		if err != nil {
			t.Errorf("%s: %v", at, err)
			continue
		}
		t.Logf("%-90s %s %v %s", at, r.cost, r.Counts, r.Note)
		for _, l := range group {
			l.found = l.about(r.Findings)
		}
		if os.Getenv("EVCTL_LINT_PEERS") != "" {
			comparePeers(t, bin, filepath.Join(root, module), r)
		}
	}
	t.Log("\n" + reportTable(labels) + reportMisses(labels))
	for _, shortfall := range shortfalls(labels, os.Getenv("EVCTL_LINT_ONLY") == "") {
		t.Error(shortfall)
	}
}
