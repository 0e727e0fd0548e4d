// Package stopwatch times a computation for a test, without the time that the process waits
// for a processor. A bound on that time also holds on a busy machine.
package stopwatch

import "time"

// Start returns a function that reports the time since the call: the CPU time of the process,
// or the wall time if that is less. A test that runs in parallel adds to the CPU time.
func Start() (elapsed func() time.Duration) {
	wall, cpu := time.Now(), cpuTime()
	return func() time.Duration { return min(time.Since(wall), cpuTime()-cpu) }
}
