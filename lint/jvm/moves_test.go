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

func TestTheWaiverOfAMethodFollowsOnlyASingleSend(t *testing.T) {
	t.Parallel()
	var excepted, ignored []string
	for _, f := range run(t, jvm.Options{Root: compileArchive(t, "moves/waivers.txtar")}).Findings {
		if slices.Contains(match.Targets(f, ""), match.Target{Rule: "lint/publish-in-tx", Subject: f.Subject}) {
			excepted = append(excepted, f.Subject)
		}
		if f.Ignore != nil {
			ignored = append(ignored, f.Subject)
		}
	}
	if want := []string{"shop.Shop.moved"}; !slices.Equal(excepted, want) || !slices.Equal(ignored, want) {
		t.Errorf("an exception covers %v and a comment covers %v, want %v", excepted, ignored, want)
	}
}
