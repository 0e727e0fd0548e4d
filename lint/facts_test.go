package lint_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/devtools/ruletest"
	"github.com/evctl/evctl/lint"
)

// The archive's tables are named after their intervals, and its functions after their attempts.
func TestFacts(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	const file = "testdata/facts.txtar"
	dir := t.TempDir()
	archive := extractArchive(t, file, dir)
	r, err := lint.Run(t.Context(), lint.Options{Root: dir, NoCache: true})
	if err != nil || len(r.Broken) > 0 {
		t.Fatal(err, r.Broken)
	}
	var got strings.Builder
	for _, p := range codefacts.Open(r.Facts).Prunes {
		interval := "no constant"
		if p.Constant {
			interval = p.Interval.String()
		}
		fmt.Fprintf(&got, "%s: %s prunes %s: %s\n", p.Position, p.Function, p.Table, interval)
	}
	for _, retry := range codefacts.Open(r.Facts).Retries {
		fmt.Fprintf(&got, "%s: %s makes %d attempts of %v\n", retry.Position, retry.Function, retry.Attempts, retry.Calls)
	}
	ruletest.Compare(t, archive, "want", got.String())
	if ruletest.Update() {
		if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
