package idempotency

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"time"
)

// ErrTakenOver means that the handler's lease ended and another attempt owns the operation.
// Nothing more that the handler writes is committed, and the client gets 409.
var ErrTakenOver = errors.New("idempotency: another attempt has taken over the operation")

var (
	errNoOperation = errors.New("idempotency: the context is not that of a handler which this middleware wraps")
	errFinished    = errors.New("idempotency: the handler has returned")
	errLeaseEnded  = errors.New("idempotency: the lease has ended")
)

type (
	operationKey struct{}
	scopeKey     struct{}
)

// An operation is one attempt at a request. Only the handler's goroutine uses it.
type operation[Tx any] struct {
	scope
	m           *Middleware[Tx]
	request     *http.Request
	body        []byte
	fingerprint []byte

	version int64
	point   string
	state   []byte
	lease   *time.Timer // ends the handler's context

	tx        Tx
	open      bool  // tx is in use
	committed bool  // a commit has, or may have, succeeded
	err       error // ends the attempt, whatever the handler answers
}

func (m *Middleware[Tx]) operation(ctx context.Context) (*operation[Tx], error) {
	op, ok := ctx.Value(operationKey{}).(*operation[Tx])
	if !ok || op.m != m {
		return nil, errNoOperation
	}
	return op, op.err
}

// Tx returns the transaction for a wrapped handler's writes, given the request's context. It
// is the same one until the next [Middleware.Checkpoint], and runs at READ COMMITTED.
//
// The middleware ends the transaction: the handler must not commit it or roll it back. The
// handler should not use the pool meanwhile, since that waits for a second connection.
func (m *Middleware[Tx]) Tx(ctx context.Context) (tx Tx, err error) {
	op, err := m.operation(ctx)
	if err != nil {
		return tx, err
	}
	if op.err = op.ensureTx(ctx); op.err != nil {
		return tx, op.err
	}
	return op.tx, nil
}

// Checkpoint commits the handler's writes together with a recovery point and its state,
// which is saved as JSON. It renews the lease and gives the connection back to the pool.
// Call it before each call to another service. If it fails, the handler must return.
func (m *Middleware[Tx]) Checkpoint(ctx context.Context, point string, state any) error {
	op, err := m.operation(ctx)
	if err != nil {
		return err
	}
	op.err = op.checkpoint(ctx, point, state)
	return op.err
}

// RecoveryPoint returns the operation's last recovery point and decodes its state into the
// pointer state, which may be nil. The point is "" if there is none. Every attempt enters the
// handler at the top, so a handler that calls Checkpoint must skip what the point has committed.
func (m *Middleware[Tx]) RecoveryPoint(ctx context.Context, state any) (string, error) {
	op, err := m.operation(ctx)
	if err != nil {
		return "", err
	}
	if op.point != "" && state != nil {
		if err := json.Unmarshal(op.state, state); err != nil {
			op.err = fmt.Errorf("idempotency: the state of recovery point %q: %w", op.point, err)
		}
	}
	return op.point, op.err
}

// DerivedKey returns the idempotency key for one step's call to another service: a UUID that
// is the same in every attempt, and differs by tenant, route, key and step. If the request's
// key is a UUIDv7, so is the result, with the same time.
//
// It panics if ctx is not that of a wrapped handler, because a call without a key is unsafe.
func DerivedKey(ctx context.Context, step string) string {
	s, ok := ctx.Value(scopeKey{}).(scope)
	if !ok {
		panic(errNoOperation)
	}
	return s.derive(step)
}

// Tenant returns the tenant of a wrapped handler's request, or of a request from the resolver,
// which has no credentials. It returns "" for any other context.
func Tenant(ctx context.Context) string {
	s, _ := ctx.Value(scopeKey{}).(scope)
	return s.tenant
}

// run calls the handler of an operation that owns its key, and settles the key.
func (op *operation[Tx]) run(handler http.Handler) *response {
	detached := context.WithoutCancel(op.request.Context())
	ctx, cancel := context.WithCancelCause(context.WithValue(context.WithValue(detached, operationKey{}, op), scopeKey{}, op.scope))
	op.lease = time.AfterFunc(op.m.options.Lease, func() {
		op.m.uncommitted.CompareAndDelete(op.scope, op) // the handler may never return
		cancel(errLeaseEnded)
	})
	defer func() {
		op.lease.Stop()
		op.rollback(detached) // for runtime.Goexit in the handler
		op.err = errFinished
		cancel(nil)
	}()

	answer, err := op.call(ctx, handler)

	settling, stop := context.WithTimeout(detached, storeTimeout)
	defer stop()
	if err == nil && op.err == nil && final(answer.status, answer.header) {
		if op.err = op.complete(settling, answer); op.err == nil {
			return answer
		}
	}
	op.rollback(settling)
	switch {
	case errors.Is(op.err, ErrTakenOver):
		return inProgress()
	case op.committed:
		if err = errors.Join(err, op.err); err == nil {
			err = fmt.Errorf("the handler answered %d after recovery point %q", answer.status, op.point)
		}
		op.m.unknown.Add(1)
		op.log("the outcome is unknown", errors.Join(err, op.endLease(settling)))
		return problem(http.StatusServiceUnavailable, "idempotency_outcome_unknown", "The operation may have had an effect. Retry with the same key.")
	case err != nil:
		op.log("the handler failed", err)
		return problem(http.StatusInternalServerError, "internal_error", "The request failed and had no effect.")
	case op.err != nil:
		return op.unavailable(op.err)
	}
	return answer
}

func (op *operation[Tx]) call(ctx context.Context, handler http.Handler) (_ *response, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v\n%s", v, debug.Stack())
		}
	}()
	r := op.request.WithContext(ctx)
	r.Body = io.NopCloser(bytes.NewReader(op.body))
	w := &recorder{pending: http.Header{}, limit: op.m.options.MaxResponseBytes}
	handler.ServeHTTP(w, r)
	if w.overflow {
		return nil, errResponseTooLarge
	}
	if w.status == 0 && ctx.Err() != nil {
		return nil, errLeaseEnded // a handler that gives up in silence has not succeeded
	}
	w.WriteHeader(http.StatusOK)
	return &w.response, nil
}

func (op *operation[Tx]) unavailable(err error) *response {
	if !errors.Is(err, context.Canceled) {
		op.log("the record cannot be written", err)
	}
	return problem(http.StatusServiceUnavailable, "idempotency_store_unavailable", "The request could not be completed. Retry with the same key.")
}

func (op *operation[Tx]) log(message string, err error) {
	op.m.options.Logger.Error("idempotency: "+message, "tenant", op.tenant, "endpoint", op.endpoint, "key", op.key, "attempt", op.version, "error", err)
}
