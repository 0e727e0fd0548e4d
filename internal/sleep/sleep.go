// Package sleep pauses a goroutine in a way that a context can cancel.
package sleep

import (
	"context"
	"time"
)

// For waits for d or for the end of ctx, and reports whether ctx is still live.
func For(ctx context.Context, d time.Duration) bool {
	UntilWoken(ctx, d, nil)
	return ctx.Err() == nil
}

// UntilWoken is like [For], but a signal on wake ends the wait too. It reports whether a signal came.
func UntilWoken(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	select {
	case <-wake:
		return true
	case <-ctx.Done():
	case <-time.After(d):
	}
	return false
}
