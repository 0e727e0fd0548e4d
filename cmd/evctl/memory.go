package main

import (
	"os"
	"runtime/debug"
)

// maxMemory is the soft memory limit of commands that analyze Go code.
const maxMemory = 800 << 20

// boundMemory sets the soft memory limit, unless the user has set GOMEMLIMIT.
func boundMemory() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(maxMemory)
	}
}
