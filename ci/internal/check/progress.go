package check

import "sync"

// Progress is told how many subjects a step has finished. It may be nil.
type Progress func(step string, done, total int)

// Start begins a step. Call advance after each subject, from any goroutine.
func (p Progress) Start(step string, total int) (advance func()) {
	if p == nil || total == 0 {
		return func() {}
	}
	var mu sync.Mutex
	done := 0
	p(step, done, total)
	return func() {
		mu.Lock()
		defer mu.Unlock()
		done++
		p(step, done, total)
	}
}
