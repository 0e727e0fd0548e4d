package main

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/internal/app/validate"
)

// progressOfCheck shows on a terminal how far a check came. Pass tell as ci.Options.Progress,
// and call done at the end.
func (a *app) progressOfCheck() (tell func(step string, done, total int), done func()) {
	var status atomic.Value
	status.Store("checking")
	done = a.showing(func(time.Duration) string { return status.Load().(string) })
	return func(step string, done, total int) { status.Store(stepText(step, done, total)) }, done
}

func stepText(step string, done, total int) string {
	if done == total { // the work between the steps is not counted
		return "checking"
	}
	return fmt.Sprintf("%s: subject %d of %d", step, done+1, total)
}

// progressOf shows on a terminal how far a validation came. Call tell with what
// is known, and done at the end.
func (a *app) progressOf(what string) (tell func(validate.Progress), done func()) {
	var last atomic.Pointer[validate.Progress]
	done = a.showing(func(elapsed time.Duration) string {
		if p := last.Load(); p != nil {
			return what + progressText(*p, elapsed)
		}
		return what
	})
	return func(p validate.Progress) { last.Store(&p) }, done
}

func progressText(p validate.Progress, elapsed time.Duration) string {
	seconds := elapsed.Seconds()
	text := fmt.Sprintf(" %s, %d events (%.0f/s), %d invalid", bytesText(p.Bytes), p.Events, float64(p.Events)/seconds, p.Invalid)
	if p.Size > 0 && p.Bytes > 0 {
		read := min(p.Bytes, p.Size) // a file may grow
		left := seconds * float64(p.Size-read) / float64(read)
		text += fmt.Sprintf(", %d %%, %s left", 100*read/p.Size, (time.Duration(left) * time.Second).String())
	}
	return text
}

func bytesText(n int64) string {
	if n < 1<<20 {
		return fmt.Sprintf("%d KiB", n>>10)
	}
	return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20))
}
