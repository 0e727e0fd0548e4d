package envelope

import (
	"context"
	"errors"
	"time"

	"github.com/evctl/evctl/internal/heartbeat"
)

// maxSilence is how long the start of an observing validator waits for a registry's next answer.
const maxSilence = time.Second

var errSilent = errors.New("the registry does not answer; loading continues in the background")

// startObserving loads the schemas, and waits for them while the source keeps answering.
func (v *Validator) startObserving(ctx context.Context) {
	if isLocal(v.initial.source) {
		v.loadFirst(ctx)
		return
	}
	background, cancel := context.WithTimeout(context.WithoutCancel(ctx), fullLoadPeriod)
	defer context.AfterFunc(ctx, cancel)() // ctx limits the start, not what follows it
	background, progress := heartbeat.Watch(background)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer cancel()
		v.loadFirst(background)
	}()
	for {
		select {
		case <-progress:
		case <-done:
			return
		case <-time.After(maxSilence):
			v.startWithoutSchemas(errSilent)
			return
		}
	}
}

func (v *Validator) loadFirst(ctx context.Context) {
	loaded, err := v.current.Load().load(ctx, v.initial.source, v.initial.subjects)
	if err != nil {
		v.startWithoutSchemas(err)
		return
	}
	v.replace(loaded)
}

func (v *Validator) startWithoutSchemas(reason error) {
	v.logger().Warn("evctl: starting without schemas", "error", reason)
	v.observeLoad(LoadReport{Err: reason})
}
