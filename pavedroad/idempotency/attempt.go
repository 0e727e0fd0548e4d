package idempotency

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"runtime/debug"
	"slices"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

var errSilent = errors.New("idempotency: the handler sent no response")

// run calls the handler of an operation that owns its key, and settles the key.
func (op *operation[Tx]) run() *response {
	detached, first := context.WithoutCancel(op.request.Context()), op.scope
	values := context.WithValue(context.WithValue(detached, operationKey{}, op), scopeKey{}, op.scope)
	limit, _ := op.request.Context().Deadline()
	op.lease = newLease(values, op.m.options.Lease, limit, func() {
		op.m.uncommitted.CompareAndDelete(first, op) // the handler may never return
	})
	defer func() {
		op.rollback(detached) // for runtime.Goexit in the handler
		op.err = errFinished
		op.lease.release()
	}()

	answer, err := op.attempt()
	late := op.lease.ended() // a failure may then be the time-out, whatever its status

	settling, stop := context.WithTimeout(detached, storeTimeout)
	defer stop()
	outcome := err == nil && final(answer.status, answer.header)
	if outcome && op.err == nil && (answer.status < 400 || !late) {
		if op.err = op.complete(settling, answer); op.err == nil {
			op.remember(answer)
			return answer
		}
	}
	op.rollback(settling)
	switch cause := op.cause(err); {
	case errors.Is(op.err, ErrTakenOver):
		return op.inProgress()
	case op.committed:
		if cause == nil {
			cause = op.notFinal(answer.status)
		}
		op.m.counts.unknown.Add(1, op.label())
		op.noteError(settling, cause)
		op.log("the outcome is unknown", errors.Join(cause, op.endLease(settling)))
		return problem(http.StatusServiceUnavailable, "idempotency_outcome_unknown", "The operation may have had an effect. Retry with the same key.")
	case driver.IsConflict(err) || driver.IsConflict(op.err):
		return problem(http.StatusServiceUnavailable, "transaction_conflict", "A concurrent request got in the way. Retry with the same key.")
	case errors.Is(op.err, errMisuse):
		op.log("the handler failed", op.err)
	case op.err != nil && (err == nil || errors.Is(err, op.err)):
		return op.unavailable(op.err)
	case err != nil:
		op.log("the handler failed", err)
	}
	switch {
	case answer.status != 0 && !final(answer.status, answer.header):
		return answer
	case late:
		return problem(http.StatusServiceUnavailable, "deadline_exceeded", "The request ran out of time. Retry with the same key.")
	}
	return failed()
}

// cause returns why an attempt has failed, or nil. The handler's error often wraps that of the operation.
func (op *operation[Tx]) cause(returned error) error {
	causes := []error{op.ownCommit, returned}
	if !errors.Is(returned, op.err) {
		causes = append(causes, op.err)
	}
	return cmp.Or(errors.Join(causes...), op.steps.failure)
}

// notFinal explains why a status does not end an operation that has a recovery point.
func (op *operation[Tx]) notFinal(status int) error {
	err := fmt.Errorf("the handler answered %d after recovery point %q", status, op.point)
	if status/100 == 4 {
		return fmt.Errorf("%w, and that status is never stored; if the refusal is final, answer 402, 409 or 422", err)
	}
	return err
}

// attempt returns the handler's response, whose status is 0 if there is none to send.
func (op *operation[Tx]) attempt() (answer *response, err error) {
	defer func() {
		if v := recover(); v != nil {
			answer, err = &response{}, fmt.Errorf("panic: %v\n%s", v, debug.Stack())
		}
	}()
	r := op.request.WithContext(op.lease)
	r.Body = io.NopCloser(bytes.NewReader(op.body))
	w := &recorder{pending: http.Header{}, limit: op.m.options.MaxResponseBytes}
	before := maps.Clone(op.outer.Header())
	err = op.call(w, r)
	if w.overflow {
		return &response{}, errors.Join(errResponseTooLarge, err)
	}
	if w.status == 0 && err == nil {
		err = op.interpretSilence(w, before)
	}
	return &w.response, err
}

// interpretSilence gives a status to a handler that has recorded none, or returns errSilent.
// The headers that the router's writer had before the handler belong to one request, and are not stored.
func (op *operation[Tx]) interpretSilence(w *recorder, before http.Header) error {
	status, sent, inFramework := frameworkStatus(op.outer)
	for name, values := range op.outer.Header() {
		if !slices.Equal(values, before[name]) && !accumulates(name) {
			w.pending[name] = values
		}
	}
	w.pending.Del("Content-Length") // no body is recorded
	w.pending.Del("Content-Encoding")
	switch op.bypassed = sent; {
	case sent:
		op.m.bypassed.Do(func() {
			op.log("a handler answers before the commit, and its body is not stored", errors.New("it writes to the framework's own writer; see the guide's recipe"))
		})
	case status != 0:
	case op.name != "" || inFramework || op.lease.ended():
		return errSilent
	default:
		status = http.StatusOK
	}
	w.WriteHeader(status)
	return nil
}

func (op *operation[Tx]) unavailable(err error) *response {
	if !errors.Is(err, context.Canceled) {
		op.log("the record cannot be written", err)
	}
	return storeUnavailable()
}

func (op *operation[Tx]) inProgress() *response {
	op.m.counts.conflicts.Add(1, op.label())
	return problem(http.StatusConflict, codeInProgress, "A request with this key is in progress. Retry with the same key.")
}

func (op *operation[Tx]) expired() *response {
	op.count(&op.m.counts.expired)
	return expired()
}

func (op *operation[Tx]) log(message string, err error) {
	op.m.options.Logger.Error("idempotency: "+message, "tenant", op.tenant, "endpoint", op.endpoint, "key", op.key, "attempt", op.version, "error", err)
}
