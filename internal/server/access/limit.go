package access

import (
	"maps"
	"sync"
	"time"
)

// A limiter is a token bucket for each key, kept as the time at which the bucket is full again.
type limiter[K comparable] struct {
	interval time.Duration // between two tokens
	burst    int

	mu      sync.Mutex
	full    map[K]time.Time
	sweepAt int // size of the map at which full buckets are dropped
}

func newLimiter[K comparable](interval time.Duration, burst int) *limiter[K] {
	return &limiter[K]{interval: interval, burst: burst, full: map[K]time.Time{}}
}

// take removes a token, or returns how long it takes until there is one.
func (l *limiter[K]) take(key K, now time.Time) (wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	debt := l.debt(key, now)
	if wait = l.delay(debt); wait > 0 {
		return wait
	}
	if len(l.full) >= l.sweepAt {
		maps.DeleteFunc(l.full, func(_ K, full time.Time) bool { return !full.After(now) })
		l.sweepAt = 2*len(l.full) + 1024
	}
	l.full[key] = now.Add(debt + l.interval)
	return 0
}

// wait is take without removing a token.
func (l *limiter[K]) wait(key K, now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.delay(l.debt(key, now))
}

func (l *limiter[K]) debt(key K, now time.Time) time.Duration {
	if full := l.full[key]; full.After(now) {
		return full.Sub(now)
	}
	return 0
}

func (l *limiter[K]) delay(debt time.Duration) time.Duration {
	return max(debt-time.Duration(l.burst-1)*l.interval, 0)
}
