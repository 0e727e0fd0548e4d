package memory

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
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

func TestTuneForHistoryCollectsALargeHeapSooner(t *testing.T) {
	t.Setenv("GOGC", "")
	t.Setenv("GOMEMLIMIT", "")
	TuneForHistory()
	live := make([]byte, historyHeap/2) // never written, so it uses no physical memory
	percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	for deadline := time.Now().Add(time.Minute); ; runtime.GC() {
		if metrics.Read(percent); percent[0].Value.Uint64() <= 100 {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("GOGC stays %d, want at most 100", percent[0].Value.Uint64())
		}
	}
	runtime.KeepAlive(live)
	runtime.GC()
}

func TestLimitForLintIsLowerForClassesAlone(t *testing.T) {
	root := t.TempDir()
	for _, step := range []struct {
		file string
		want int64
	}{{"README.md", analysisLimit}, {"pom.xml", classesLimit}, {"go.mod", analysisLimit}} {
		if err := os.WriteFile(filepath.Join(root, step.file), nil, 0o644); err != nil {
			t.Fatal(err)
		}
		if got := lintLimits(root)[0]; got != step.want {
			t.Errorf("with %s, the limit is %d, want %d", step.file, got, step.want)
		}
	}
}
