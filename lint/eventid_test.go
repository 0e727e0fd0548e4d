package lint_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
)

func TestRelayNeedsNoIDIfThePayloadMayHaveOne(t *testing.T) {
	for name, payload := range map[string]string{
		"stored id":      "NewEvent(nil)",
		"unseen payload": `context.TODO().Value("event")`,
	} {
		t.Run(name, func(t *testing.T) {
			archive := readArchive(t, "testdata/libraries/event-ids.txtar")
			replace(archive, "Credited{Account: account}", payload)
			replace(archive, "{ return } // want missing-idempotency-key", "{ return }")
			checkMarks(t, archive, t.TempDir())
		})
	}
}

func TestEventIDReportHidesNoFault(t *testing.T) {
	dir := t.TempDir()
	checkMarks(t, readArchive(t, "testdata/libraries/event-ids.txtar"), dir)
	r, err := lint.Run(t.Context(), lint.Options{Root: dir, Confidence: link.Medium})
	if err != nil {
		t.Fatal(err)
	}
	ids, generators := map[string]bool{}, 0
	for _, f := range r.Findings {
		if f.Subject == "shop.Worker.DeadLetter" {
			ids[f.ID()] = true
			generators += len(f.Related)
		}
	}
	if len(ids) != 2 || generators != 3 {
		t.Errorf("DeadLetter has %d distinct findings with %d generators, want 2 with 3", len(ids), generators)
	}
	if !slices.ContainsFunc(r.Safe, func(a link.Answer) bool {
		return a.Subject == "shop.Worker.StoredHeaders" && strings.Contains(a.Reason, "does not cover the event's id")
	}) {
		t.Error("the safe publish of a relay with unseen headers does not state its limit")
	}
}
