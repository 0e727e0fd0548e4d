package probe

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestOtherKeysStayWithinTheBudget(t *testing.T) {
	for budget, want := range map[int]string{0: "after 50 other keys", 43: "after 20 other keys"} {
		config := quick(serve(t, replaying()), "P-21b")
		config.OtherKeys, config.MaxEffects = 50, budget
		report, results := run(t, config)
		if got := results["P-21b"]; got.Outcome != Pass || !strings.HasSuffix(strings.Split(got.Reason, ";")[0], want) || report.Incomplete {
			t.Errorf("budget %d: %s: %s", budget, got.Outcome, got.Reason)
		}
	}
}

func TestACountThatRisesWithoutARepeatIsNoFailure(t *testing.T) {
	var mu sync.Mutex
	counts, next := map[any]int{}, replaying()
	config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		counts[r.Header.Get(keyHeader)] = 1
		next(w, r)
	}), "P-01", "P-28")
	config.Waits.Grace = time.Millisecond
	config.Operations[0].Counter = Counter{Query: "{{key}}", SQL: func(_ context.Context, _ string, args ...any) (int, error) {
		mu.Lock()
		defer mu.Unlock()
		return counts[args[0]], nil
	}}
	config.Progress = func(_, test string, _, _ int) {
		mu.Lock()
		defer mu.Unlock()
		for key := range counts {
			if test == "P-28" { // each operation has had its next step
				counts[key]++
			}
		}
	}
	if _, results := run(t, config); results["P-01"].Outcome != Pass || results["P-28"].Outcome != Inconclusive {
		t.Errorf("%+v, %+v", results["P-01"], results["P-28"])
	}
}
