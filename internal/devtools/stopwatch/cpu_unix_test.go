//go:build unix

package stopwatch

import (
	"testing"
	"time"
)

func TestWorkCountsAndWaitingDoesNot(t *testing.T) {
	const span = 200 * time.Millisecond
	elapsed := Start()
	if time.Sleep(span); elapsed() >= span {
		t.Errorf("a sleep counts as %v", elapsed())
	}
	for start := time.Now(); elapsed() < span; {
		if time.Since(start) > time.Minute {
			t.Fatalf("a minute of work counts as %v", elapsed())
		}
	}
}
