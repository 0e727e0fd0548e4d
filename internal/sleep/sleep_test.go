package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
		defer cancel()
		for _, want := range []struct {
			live  bool
			slept time.Duration
		}{{true, time.Minute}, {false, 30 * time.Second}, {false, 0}} {
			start := time.Now()
			live := For(ctx, time.Minute)
			if slept := time.Since(start); live != want.live || slept != want.slept {
				t.Errorf("got %t after %s, want %t after %s", live, slept, want.live, want.slept)
			}
		}
	})
}

func TestUntilWoken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wake := make(chan struct{}, 1)
		wake <- struct{}{}
		if !UntilWoken(t.Context(), time.Minute, wake) {
			t.Error("the signal was missed")
		}
		if UntilWoken(t.Context(), time.Minute, wake) {
			t.Error("the end of the time was reported as a signal")
		}
	})
}
