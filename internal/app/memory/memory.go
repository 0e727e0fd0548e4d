// Package memory tunes the garbage collector of the evctl process. Settings that
// the user made with GOGC or GOMEMLIMIT take precedence. Libraries must not call it.
package memory

import (
	"math"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
)

// TuneForShortRun trades memory for about a fifth of the run time.
func TuneForShortRun() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(300)
	}
}

// TuneForStream undoes TuneForShortRun: collecting costs little while the heap is mostly buffers without pointers.
func TuneForStream() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(100)
	}
}

// TuneForChild is TuneForStream for a process that works on one goroutine beside a producer. It
// keeps a second processor: with only one, the scheduler hands it to another thread during each read.
func TuneForChild() {
	TuneForStream()
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(2)
	}
}

// The soft limits of the analyses.
const (
	classesLimit  = 420 << 20
	analysisLimit = 800 << 20
	historyLimit  = 1700 << 20 // keeps the whole process under 2 GB
)

// LimitForHistory sets the soft memory limit of commands that compare every version of every subject.
func LimitForHistory() {
	if os.Getenv("GOMEMLIMIT") == "" {
		limitWhileItFits([]int64{historyLimit})
	}
}

// LimitForAnalysis sets the soft memory limit of commands that analyze Go code.
func LimitForAnalysis() {
	if os.Getenv("GOMEMLIMIT") == "" {
		limitWhileItFits([]int64{analysisLimit})
	}
}

// LimitForLint is LimitForAnalysis, with a lower limit first if the root is that of a Maven or
// Gradle build and of no Go module: the analysis of class files keeps less than that of Go code.
func LimitForLint(root string) {
	if os.Getenv("GOMEMLIMIT") == "" {
		limitWhileItFits(lintLimits(root))
	}
}

func lintLimits(root string) []int64 {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(root, name))
		return err == nil
	}
	builds := []string{"pom.xml", "build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts"}
	if slices.ContainsFunc(builds, has) && !has("go.mod") {
		return []int64{classesLimit, analysisLimit}
	}
	return []int64{analysisLimit}
}

// TuneForCheck is LimitForAnalysis with no collection below 256 MiB. The check of a
// change usually ends before that, and keeps much of what it allocates.
// A check that outgrows the first limit gets that of LimitForHistory.
func TuneForCheck() {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		LimitForAnalysis()
		return
	}
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(256 << 20)
	runtime.AddCleanup(new(*byte), func(struct{}) {
		TuneForShortRun()
		limitWhileItFits([]int64{analysisLimit, historyLimit})
	}, struct{}{})
}

// limitWhileItFits sets the first soft limit, and gives it up for the next or for none once the
// live heap takes three quarters of it: the collector would then run nearly all the time. It checks
// again after each collection.
func limitWhileItFits(limits []int64) {
	for len(limits) > 0 && liveHeap() > limits[0]*3/4 {
		limits = limits[1:]
	}
	if len(limits) == 0 {
		debug.SetMemoryLimit(math.MaxInt64)
		return
	}
	debug.SetMemoryLimit(limits[0])
	runtime.AddCleanup(new(*byte), limitWhileItFits, limits)
}

// TuneForServer is TuneForShortRun while the heap is small. A larger one grows by 256 MiB, or by
// a quarter, between collections. It checks again after each collection.
func TuneForServer() {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	const headroom = 256 << 20
	debug.SetGCPercent(int(min(300, max(25, 100*headroom/(liveHeap()+1)))))
	runtime.AddCleanup(new(*byte), func(struct{}) { TuneForServer() }, struct{}{})
}

func liveHeap() int64 {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	return int64(live[0].Value.Uint64())
}

// TuneForBatch collects more often when the heap is large, by a soft limit, and less
// often when it is small, by a ballast that lives until release is called.
func TuneForBatch() (release func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	debug.SetMemoryLimit(768 << 20)
	ballast := make([]byte, 12<<20) // never written, so it uses no physical memory
	return func() { runtime.KeepAlive(ballast) }
}
