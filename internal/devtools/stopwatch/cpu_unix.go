//go:build unix

package stopwatch

import (
	"syscall"
	"time"
)

func cpuTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err) // only an invalid argument fails
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
