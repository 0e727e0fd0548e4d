// Package heartbeat lets a caller tell slow work from work that hangs.
package heartbeat

import "context"

type key struct{}

// Watch returns a context for the work, and a channel that receives after each [Beat] in that context.
func Watch(ctx context.Context) (context.Context, <-chan struct{}) {
	beats := make(chan struct{}, 1)
	return context.WithValue(ctx, key{}, beats), beats
}

// Beat reports that the work has made progress. Beat never blocks.
func Beat(ctx context.Context) {
	beats, _ := ctx.Value(key{}).(chan struct{})
	select {
	case beats <- struct{}{}:
	default:
	}
}
