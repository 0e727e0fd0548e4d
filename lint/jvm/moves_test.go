package jvm_test

import (
	"slices"
	"testing"

	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/lint/jvm"
)

func TestTheRecordOfASendCoversOneCallOnEitherSideOfTheCommit(t *testing.T) {
	t.Parallel()
	found := run(t, jvm.Options{Root: compileArchive(t, "moves/shop.txtar")}).Findings
	if len(found) != 5 || found[0].Rule != "lint/publish-in-tx" {
		t.Fatalf("got %v", found)
	}
	for _, method := range []string{"copied", "plain", "hook", "raise"} {
		recorded, covered := found[0], 0
		recorded.Subject = "shop.Shop." + method
		for _, f := range found {
			if slices.Contains(match.Names(f), recorded.ID()) {
				covered++
			}
		}
		if covered != 1 {
			t.Errorf("the record of %s covers %d calls, want 1", method, covered)
		}
	}
}
