package memory

import (
	"runtime"
	"runtime/debug"
	"testing"
	"time"
)

func TestTuneForCheckEndsWithTheFirstCollection(t *testing.T) {
	t.Setenv("GOGC", "")
	t.Setenv("GOMEMLIMIT", "")
	TuneForCheck()
	for deadline := time.Now().Add(time.Minute); debug.SetMemoryLimit(-1) != 800<<20; runtime.GC() {
		if time.Now().After(deadline) {
			t.Fatal("the limit of the first collection stays")
		}
	}
	if percent := debug.SetGCPercent(100); percent != 300 {
		t.Errorf("GOGC is %d, want 300", percent)
	}
}
