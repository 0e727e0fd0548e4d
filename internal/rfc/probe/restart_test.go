package probe

import (
	"context"
	"strings"
	"testing"
	"time"
)

func TestARestartThatInterruptsNothingProvesNothing(t *testing.T) {
	config := quick(serve(t, replaying()), "P-20")
	config.Restart, config.Waits.Grace = func(context.Context) error { return nil }, 20*time.Millisecond
	if _, results := run(t, config); results["P-20"].Outcome != Inconclusive || !strings.Contains(results["P-20"].Reason, "did not interrupt") {
		t.Errorf("%+v", results["P-20"])
	}
}
