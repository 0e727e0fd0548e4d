package idempotency

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/handling"
	"github.com/evctl/evctl/pavedroad/internal/meter"
)

// The retry budget: a request earns one token, and a retry costs ten.
const (
	retryCost      = 10
	budgetCapacity = 10 * retryCost
)

// A Transport is an [http.RoundTripper] for a service that honours Idempotency-Key. It gives
// a request a UUIDv7 unless the request has a key, and sends every attempt with that key.
// GET, HEAD, OPTIONS and TRACE pass through.
//
// It retries network errors, 408, 425, 429, 5xx and the 409 of a key in progress, after
// Retry-After or an exponential back-off with jitter. The requests of one Transport share a
// budget of ten retries, and one more for every ten requests. If no attempt gives an outcome,
// or the key has expired, the error is an [*UnknownOutcomeError]. Limit a call with its
// context: the Timeout of an [http.Client] replaces that error with its own.
//
// The zero value is ready to use, also concurrently. It must not be copied after first use.
type Transport struct {
	// Base sends each attempt. The default is http.DefaultTransport.
	Base http.RoundTripper

	// MaxAttempts limits the attempts of one request. The default is 3.
	MaxAttempts int

	// AttemptTimeout limits one attempt, up to the first MiB of its response. The default is 30 seconds.
	AttemptTimeout time.Duration

	// Horizon is the age of a key after which no attempt starts. The age of a UUIDv7 counts from
	// its time, and of another key from the call. So does that of a key that starts with the id of
	// the event that an inbox's handler works on. Keep it an hour below the server's TTL.
	// The default is 71 hours.
	Horizon time.Duration

	mu    sync.Mutex
	spent int // tokens missing from the budget
	sent  *meter.Counter
}

// Collect implements [pavedroad.Source], without a query.
//
// The metric rpc_attempts_total counts the attempts, with the labels callee and retry.
func (t *Transport) Collect(context.Context) []pavedroad.Metric {
	return []pavedroad.Metric{t.attempts().Metric("rpc_attempts_total", "Attempts of requests with a key, by whether they are retries.", "callee", "retry")}
}

func (t *Transport) attempts() *meter.Counter {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.sent == nil {
		t.sent = new(meter.Counter)
	}
	return t.sent
}

// An UnknownOutcomeError means that an operation may or may not have taken effect. Repeat
// the request with Key, or look up its result. Do not report a failure or use a new key.
//
// The outcome is unknown when the attempts run out, when the key has expired, or when a retry gets a
// status that is never stored, such as 401.
type UnknownOutcomeError struct {
	Key        string
	StatusCode int   // of the last attempt, or 0 if it had no response
	Err        error // why the last attempt gave no outcome
}

// Error names the key and the cause.
func (e *UnknownOutcomeError) Error() string {
	return fmt.Sprintf("idempotency: the outcome of the operation with key %s is unknown: %v", e.Key, e.Err)
}

// Unwrap returns Err.
func (e *UnknownOutcomeError) Unwrap() error { return e.Err }

// RoundTrip implements [http.RoundTripper]. It holds the request's body in memory.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	switch r.Method {
	case "", http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace:
		return t.base().RoundTrip(r)
	}
	var body []byte
	if r.Body != nil {
		var err error
		body, err = io.ReadAll(r.Body)
		r.Body.Close()
		if err != nil {
			return nil, fmt.Errorf("idempotency: reading the request body: %w", err)
		}
	}
	key := operationKeyOf(r)
	bare, _ := parseKey([]string{key}) // the server judges the key
	minted, dated := keyTime(bare)
	if !dated || handling.StartsKey(r.Context(), bare) {
		minted = time.Now()
	}
	horizon := minted.Add(cmp.Or(t.Horizon, defaultTTL-time.Hour))
	if time.Now().After(horizon) {
		return nil, &UnknownOutcomeError{Key: key, Err: errors.New("the key is older than the retry horizon")}
	}
	if deadline, ok := r.Context().Deadline(); ok && deadline.Before(horizon) {
		horizon = deadline
	}
	t.charge(-1)

	for attempt := 1; ; attempt++ {
		unknown := &UnknownOutcomeError{Key: key}
		wait := rand.N(100 * time.Millisecond << min(attempt, 8))
		t.attempts().Add(1, r.URL.Host, strconv.FormatBool(attempt > 1))
		resp, err := t.attempt(r, key, body)
		if unknown.Err = err; err == nil {
			code := errorCode(resp)
			retry := code == codeInProgress || transient(resp.StatusCode)
			// A refusal such as 401 says nothing about an earlier attempt.
			if !retry && code != codeExpired && (attempt == 1 || final(resp.StatusCode, resp.Header)) {
				return resp, nil
			}
			resp.Body.Close()
			unknown.StatusCode, unknown.Err = resp.StatusCode, fmt.Errorf("status %d", resp.StatusCode)
			if code == codeExpired {
				unknown.Err = errors.New("the key has expired")
			}
			if !retry {
				return nil, unknown
			}
			wait += retryAfter(resp.Header.Get("Retry-After"))
		}
		if attempt >= cmp.Or(t.MaxAttempts, 3) || r.Context().Err() != nil || wait > time.Until(horizon) || !t.charge(retryCost) {
			return nil, unknown
		}
		if !sleep.For(r.Context(), wait) {
			unknown.Err = errors.Join(unknown.Err, r.Context().Err())
			return nil, unknown
		}
	}
}

// operationKeyOf returns the caller's key, the key of the request that was redirected, or a new key.
func operationKeyOf(r *http.Request) string {
	if key := r.Header.Get(keyHeader); key != "" {
		return key
	}
	if r.Response != nil && r.Response.Request != nil {
		return operationKeyOf(r.Response.Request)
	}
	return NewKey()
}

func (t *Transport) base() http.RoundTripper { return cmp.Or(t.Base, http.DefaultTransport) }

// charge takes tokens from the budget, and reports whether it had them.
func (t *Transport) charge(tokens int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.spent+tokens > budgetCapacity {
		return false
	}
	t.spent = max(t.spent+tokens, 0)
	return true
}

func (t *Transport) attempt(r *http.Request, key string, body []byte) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(r.Context())
	timeout := time.AfterFunc(cmp.Or(t.AttemptTimeout, 30*time.Second), func() { cancel(context.DeadlineExceeded) })
	defer timeout.Stop()
	r = r.Clone(ctx)
	if r.Header == nil {
		r.Header = http.Header{}
	}
	r.Header.Set(keyHeader, key)
	// With GetBody, net/http would resend a request that has a key, outside the budget.
	r.Body, r.GetBody, r.ContentLength = http.NoBody, nil, int64(len(body))
	if len(body) > 0 {
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	resp, err := t.base().RoundTrip(r)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	resp.Request = r

	// A short body is read now, so that its loss is retried. A long one streams.
	rest := resp.Body
	finish := func() error { defer cancel(nil); return rest.Close() }
	head, err := io.ReadAll(io.LimitReader(rest, 1<<20))
	if err != nil {
		finish()
		return nil, err
	}
	resp.Body = &bufferedBody{io.MultiReader(bytes.NewReader(head), rest), head, finish}
	return resp, nil
}

type bufferedBody struct {
	io.Reader
	head   []byte
	finish func() error
}

func (b *bufferedBody) Close() error { return b.finish() }

// errorCode tells the contract's 409, 410 and 422 from a handler's, which are outcomes.
// A 409 with Retry-After means a key in progress, whatever the server calls it.
func errorCode(resp *http.Response) string {
	switch status := resp.StatusCode; {
	case status != 409 && status != 410 && status != 422, resp.Header.Get(replayedHeader) == "true":
		return ""
	case status == 409 && resp.Header.Get("Retry-After") != "":
		return codeInProgress
	}
	var body struct{ Code, Error string }
	json.Unmarshal(resp.Body.(*bufferedBody).head, &body) // any other body has no code
	return cmp.Or(body.Code, body.Error)
}

func transient(status int) bool {
	return status >= 500 || status == http.StatusRequestTimeout || status == http.StatusTooEarly || status == http.StatusTooManyRequests
}

// retryAfter reads seconds or a date.
func retryAfter(value string) time.Duration {
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(seconds) * time.Second
	}
	at, _ := http.ParseTime(value) // the zero time is in the past
	return min(max(time.Until(at), 0), 1<<62)
}
