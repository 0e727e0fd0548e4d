// Package idempotencytest proves that a handler of package idempotency survives an interruption: call [Run].
package idempotencytest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/internal/interrupt"
)

// A Test describes one path through a handler, such as a payout that the bank declines.
type Test struct {
	// Handler is the service as a client reaches it, with its authentication, in this process.
	// Its middleware needs Options.Routes.
	Handler http.Handler

	// Prepare is called before each run. It resets the data and the mocks of other services, and
	// returns the request. Run sets the Idempotency-Key. A mock must act once for each key, as the real service does.
	Prepare func(ctx context.Context) (*http.Request, error)

	// Effects describes all that the operation may change, such as balances, statuses and the payments
	// that a mock has made. The text must have no random id and no time.
	Effects func(ctx context.Context) (string, error)

	// VolatileFields names the members of a JSON answer, at any depth, that differ between runs, such as a new id.
	VolatileFields []string
}

// Run sends the request without an interruption, and then once for each place at which a process can die:
// after each step or recovery point, before each call, and before a call's result is stored. The resolver resumes each
// interrupted operation, so the handler gets only the stored request. Run fails the test unless each
// operation finishes with the effects, the status and the body of the uninterrupted run.
//
// Run records the steps of each test and [idempotency.Middleware.Version] in testdata/idempotencytest, and fails
// if they change under the same version. Commit that folder. A test without a record passes, also in a read-only folder.
//
// The middleware logs each interruption as an error. Run does not change data between two attempts, so it finds
// a read outside the steps only if the operation itself changes that data; evctl lint finds the others.
func Run(t testing.TB, test Test) {
	t.Helper()
	if test.Handler == nil || test.Prepare == nil || test.Effects == nil {
		t.Fatal("idempotencytest: the Test needs a Handler, Prepare and Effects")
	}
	for _, fault := range test.faults(t) {
		t.Errorf("idempotencytest: %v", fault)
	}
}

func (test Test) faults(t testing.TB) (faults []error) {
	ctx := t.Context()
	want, err := test.reference(ctx)
	if err != nil {
		return []error{err}
	}
	showsEffect := want.showsEffect
	for i, place := range want.places {
		got, err := test.run(ctx, i+1)
		if err == nil {
			err = got.compare(want)
		}
		if err != nil {
			faults = append(faults, fmt.Errorf("interrupted %s: %w", place, err))
		}
		showsEffect = showsEffect || got.showsEffect
	}
	if !showsEffect && len(faults) == 0 {
		return []error{fmt.Errorf("the effects are %q at every step, which proves nothing; let Effects describe what the steps change, or count the keys that a mock has seen", want.effects)}
	}
	return append(faults, checkSteps(t, want.steps)...)
}

// reference returns the outcome of an uninterrupted run, if a second run repeats it.
func (test Test) reference(ctx context.Context) (outcome, error) {
	first, err := test.run(ctx, 0)
	if err != nil {
		return first, err
	}
	if len(first.places) == 0 {
		return first, fmt.Errorf("the request commits no step, so nothing can be interrupted; the answer is %s", first.answer)
	}
	second, err := test.run(ctx, 0)
	if err != nil {
		return first, err
	}
	if err := second.compare(first); err != nil {
		return first, fmt.Errorf("two uninterrupted runs differ: %w; reset all data in Prepare, keep ids and times out of Effects, and list those of the answer in VolatileFields", err)
	}
	maskIDs(first.steps, second.steps)
	return first, nil
}

// run interrupts the handler at the place with the number stopAt, or nowhere for 0.
func (test Test) run(ctx context.Context, stopAt int) (o outcome, err error) {
	c, err := test.newClient(ctx)
	if err != nil {
		return o, err
	}
	observe := func() error {
		if o.effects, err = test.Effects(ctx); err != nil {
			return fmt.Errorf("reading the effects: %w", err)
		}
		return nil
	}
	if err := observe(); err != nil {
		return o, err
	}
	before := o.effects

	plan := &interrupt.Plan{StopAt: stopAt}
	response := c.send(plan)
	o.places, o.steps = plan.Places, plan.Steps
	if plan.Resume != nil {
		if err := observe(); err != nil {
			return o, err
		}
		o.showsEffect = o.effects != before
		if err := plan.Resume(ctx); err != nil {
			return o, err
		}
		response = c.send(nil)
	}
	o.answer = describe(response, test.VolatileFields)
	if stopAt > len(o.places) {
		return o, fmt.Errorf("the handler has taken another path than before, and answered %s", o.answer)
	}
	if len(o.places) > 0 && response.Code >= 500 {
		return o, fmt.Errorf("the operation does not finish, and the middleware's log has the cause; the answer is %s", o.answer)
	}
	err = observe()
	o.showsEffect = o.showsEffect || o.effects != before
	return o, err
}

// A client sends one request, and can send it again.
type client struct {
	handler http.Handler
	request *http.Request
	body    []byte
	key     string
}

func (test Test) newClient(ctx context.Context) (client, error) {
	r, err := test.Prepare(ctx)
	if err != nil {
		return client{}, fmt.Errorf("preparing a run: %w", err)
	}
	body, err := io.ReadAll(cmp.Or[io.ReadCloser](r.Body, http.NoBody))
	return client{test.Handler, r, body, idempotency.NewKey()}, err
}

func (c client) send(plan *interrupt.Plan) *httptest.ResponseRecorder {
	r := c.request.Clone(interrupt.With(c.request.Context(), plan))
	r.Body = io.NopCloser(bytes.NewReader(c.body))
	r.RequestURI = r.URL.RequestURI() // as a server sets it
	r.Header.Set("Idempotency-Key", c.key)
	w := httptest.NewRecorder()
	c.handler.ServeHTTP(w, r)
	return w
}
