package jsonschema

import (
	"context"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/jsonschema"
)

// verify has the verifier confirm events, which tell the pieces apart.
// Third-party validators know no context: when ctx ends, verify leaves them to end
// by themselves, with the verifier.
func (w *workshop) verify(ctx context.Context, pieces []*piece, sem evctl.Semantics, events [][]byte, confirm func(*jsonschema.Verifier) []*evctl.Witness) ([]*evctl.Witness, error) {
	v := w.verifiers[sem]
	if v == nil {
		v = &jsonschema.Verifier{Semantics: sem}
		w.verifiers[sem] = v
	}
	for _, p := range pieces {
		v.Parsed(p.schema, p.doc, p.latest.Draft)
	}
	v.Foresee(events)
	var confirmed []*evctl.Witness
	done := make(chan any, 1)
	aside(w.errands, func() {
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
		delete(w.verifiers, sem)
		return nil, ctx.Err()
	}
}

// lingering is how long a goroutine waits for another errand: the validators
// need a large stack, and growing one takes as long as a validation.
const lingering = 20 * time.Millisecond

// aside runs an errand in a goroutine that waits for one, or in a new one.
func aside(waiting chan func(), errand func()) {
	select {
	case waiting <- errand:
		return
	default:
	}
	go func() {
		for {
			errand()
			select {
			case errand = <-waiting:
			case <-time.After(lingering):
				return
			}
		}
	}()
}
