package jsonschema

import (
	"context"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
)

// verify has the verifier confirm events, which are witnesses for the schemas.
// Third-party validators know no context: when ctx ends, verify leaves them to end
// by themselves, with the verifier.
func (cache *compileCache) verify(ctx context.Context, schemas []*cachedSchema, sem evctl.Semantics, events [][]byte, confirm func(*jsonschema.Verifier) []*evctl.Witness) ([]*evctl.Witness, error) {
	v := cache.verifiers[sem]
	if v == nil {
		v = &jsonschema.Verifier{Semantics: sem}
		cache.verifiers[sem] = v
	}
	for _, p := range schemas {
		v.Parsed(p.schema, p.doc, p.latest.Draft)
	}
	v.Prepare(events)
	var confirmed []*evctl.Witness
	done := make(chan any, 1)
	runInWorker(cache.workQueue, func() {
		defer func() { done <- recover() }()
		confirmed = confirm(v)
	})
	select {
	case panicked := <-done:
		if panicked != nil {
			panic(panicked) // to whoever guards the comparison
		}
		return confirmed, nil
	case <-ctx.Done():
		delete(cache.verifiers, sem)
		return nil, ctx.Err()
	}
}

// workerIdleTime is how long a worker waits for another task: the validators
// need a large stack, and growing one takes as long as a validation.
const workerIdleTime = 20 * time.Millisecond

// runInWorker runs a task in an idle worker goroutine, or starts a worker.
func runInWorker(queue chan func(), task func()) {
	select {
	case queue <- task:
		return
	default:
	}
	go func() {
		for {
			task()
			select {
			case task = <-queue:
			case <-time.After(workerIdleTime):
				return
			}
		}
	}()
}
