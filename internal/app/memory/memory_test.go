package memory

import (
	"os"
	"path/filepath"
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
	live := make([]byte, analysisLimit) // never written, so it uses no physical memory
	for deadline := time.Now().Add(time.Minute); debug.SetMemoryLimit(-1) != historyLimit; runtime.GC() {
		if time.Now().After(deadline) {
			t.Fatal("a large heap does not get the next limit")
		}
	}
	runtime.KeepAlive(live)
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
