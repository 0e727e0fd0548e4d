// Package memory tunes the garbage collector of the evctl process. Settings that
// the user made with GOGC or GOMEMLIMIT take precedence. Libraries must not call it.
package memory

import (
	"os"
	"runtime"
	"runtime/debug"
)

// TuneForShortRun trades memory for about a fifth of the run time.
func TuneForShortRun() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(300)
	}
}

// LimitForAnalysis sets the soft memory limit of commands that analyze Go code.
func LimitForAnalysis() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(800 << 20)
	}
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
