// Package idempotency gives a repeated HTTP request one effect and one response.
//
// A [Middleware] writes the record of an Idempotency-Key in the handler's transaction, and
// sends the response after the commit. A [Transport] is the client's side of the contract.
//
// The handler's status decides what happens to the transaction and the key:
//
//   - 400, 401, 403, 404, 405, 408, 413, 415, 425, 429, a 409 with Retry-After, any 5xx and a
//     panic roll the transaction back. Before the first recovery point, the key is released and
//     the client gets the response. After it, the operation stays in progress and the client gets 503.
//   - Every other status, such as 201, 402, 409 or 422, commits the transaction and is stored.
//     If a failed statement has aborted the transaction, a 4xx is stored without the
//     transaction's writes.
//
// See https://github.com/evctl/evctl/blob/main/docs/guides/idempotency.md.
package idempotency

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	defaultTTL = 72 * time.Hour
	// maxClockSkew is how far in the future a UUIDv7 may be dated.
	maxClockSkew = 5 * time.Minute
	// storeTimeout bounds each of the middleware's own steps, with the wait for a connection.
	storeTimeout = 5 * time.Second
)

// Options configure a [Middleware]. Only Tenant is required.
type Options struct {
	// Tenant returns the authenticated caller's tenant, which is the scope of its keys.
	// A request for which it returns "" gets 401.
	Tenant func(*http.Request) string

	// Routes is the router on which the wrapped handlers are registered, without the
	// authentication around it. The resolver sends it the requests of stuck operations.
	// If Routes is nil, only a client's retry finishes such an operation.
	Routes http.Handler

	// TTL is how long a key may be retried. The default is 72 hours.
	TTL time.Duration

	// Lease is how long a handler has until its next recovery point or its response. Then
	// its context ends, and a retry may take over. The default is 30 seconds.
	Lease time.Duration

	// StuckAfter is the age at which an unfinished operation counts as stuck, and how long
	// the resolver waits after each attempt. The default is 5 minutes.
	StuckAfter time.Duration

	// MaxRequestBytes limits a request's body, and MaxResponseBytes a response's.
	// The default of each is 1 MiB.
	MaxRequestBytes, MaxResponseBytes int

	// VolatileFields names top-level members of a JSON body that may differ between retries.
	VolatileFields []string

	// Logger receives errors. The default is slog.Default().
	Logger *slog.Logger
}

// A Middleware keeps the records of idempotency keys in a database whose transactions have
// the type Tx. It is safe for concurrent use.
type Middleware[Tx any] struct {
	db      driver.DB[Tx]
	options Options

	// uncommitted maps a scope to the fingerprint of a record that this process has inserted
	// and not committed. A copy is then answered without a connection. Safety does not depend on it.
	uncommitted sync.Map

	replays, mismatches, stuck, unknown atomic.Int64
}

// New returns a middleware for a database that has the tables of [pavedroad.Idempotency].
// It panics if Tenant is nil or an option is negative.
func New[Tx any](db pavedroad.DB[Tx], options Options) *Middleware[Tx] {
	if options.Tenant == nil {
		panic("idempotency: Options.Tenant is nil; a service with one tenant returns a constant")
	}
	if min(options.TTL, options.Lease, options.StuckAfter) < 0 || min(options.MaxRequestBytes, options.MaxResponseBytes) < 0 {
		panic("idempotency: an option is negative")
	}
	options.TTL = cmp.Or(options.TTL, defaultTTL)
	options.Lease = cmp.Or(options.Lease, 30*time.Second)
	options.StuckAfter = cmp.Or(options.StuckAfter, 5*time.Minute)
	options.MaxRequestBytes = cmp.Or(options.MaxRequestBytes, 1<<20)
	options.MaxResponseBytes = cmp.Or(options.MaxResponseBytes, 1<<20)
	options.Logger = cmp.Or(options.Logger, slog.Default())
	return &Middleware[Tx]{db: driver.DB[Tx](db), options: options}
}

// Metrics are the standard's four metrics. Package idempotencyprom exports them to Prometheus.
type Metrics struct {
	Replays               int64 // idempotency_replay_total
	FingerprintMismatches int64 // idempotency_fingerprint_mismatch_total
	StuckInProgress       int64 // idempotency_stuck_in_progress: of the whole table, as Run last counted
	UnknownOutcomes       int64 // ops_unknown_outcome_total: attempts that failed after a possible effect
}

// Metrics returns the current values, without a query.
func (m *Middleware[Tx]) Metrics() Metrics {
	return Metrics{m.replays.Load(), m.mismatches.Load(), m.stuck.Load(), m.unknown.Load()}
}

// Wrap requires an Idempotency-Key for each request to a handler, except with GET, HEAD
// and OPTIONS. Put it inside the router and inside authentication: a key's scope is the
// tenant, the method and the request's Pattern (or its path, if the router sets no pattern).
//
// The handler's response is buffered, and its context does not end when the client goes away.
func (m *Middleware[Tx]) Wrap(handler http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if stuck, ok := r.Context().Value(resolverKey{}).(*resolution); ok && !stuck.arrived {
			m.resume(stuck, handler, r)
			return
		}
		switch r.Method {
		case http.MethodGet, http.MethodHead, http.MethodOptions:
			handler.ServeHTTP(w, r)
		default:
			m.serve(handler, w, r).send(w)
		}
	})
}

func (m *Middleware[Tx]) serve(handler http.Handler, w http.ResponseWriter, r *http.Request) *response {
	tenant := m.options.Tenant(r)
	if tenant == "" {
		return problem(http.StatusUnauthorized, "unauthenticated", "The request has no authenticated tenant.")
	}
	key, err := parseKey(r.Header.Values(keyHeader))
	if errors.Is(err, errNoKey) {
		return problem(http.StatusBadRequest, "idempotency_key_missing", "Send an Idempotency-Key header, such as a UUIDv7.")
	}
	minted, dated := keyTime(key)
	if dated && time.Until(minted) > maxClockSkew {
		err = errors.New("the UUIDv7 is dated in the future; check the client's clock")
	}
	if err != nil {
		return problem(http.StatusBadRequest, "idempotency_key_malformed", "Invalid Idempotency-Key: "+err.Error()+".")
	}
	if dated && time.Since(minted) > m.options.TTL {
		return expired()
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, cmp.Or[io.ReadCloser](r.Body, http.NoBody), int64(m.options.MaxRequestBytes)))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return problem(http.StatusRequestEntityTooLarge, "request_too_large", "The request body exceeds the limit.")
	} else if err != nil {
		return problem(http.StatusBadRequest, "request_incomplete", "The request body could not be read.")
	}

	op := &operation[Tx]{m: m, request: r, body: body, fingerprint: fingerprint(r, body, m.options.VolatileFields)}
	op.scope = scope{tenant, endpoint(r), key}
	if answer := op.acquire(r.Context()); answer != nil {
		return answer
	}
	return op.run(handler)
}

// endpoint is the route's pattern with the request's method.
func endpoint(r *http.Request) string {
	pattern := cmp.Or(r.Pattern, r.URL.EscapedPath())
	return r.Method + " " + strings.TrimLeft(strings.TrimPrefix(pattern, r.Method), " \t")
}

// acquire makes the operation the owner of its key, or returns the answer to a repeated request.
func (op *operation[Tx]) acquire(ctx context.Context) *response {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	m := op.m
	found := &record{status: statusInProgress}
	if other, ok := m.uncommitted.Load(op.scope); ok {
		found.fingerprint = other.(*operation[Tx]).fingerprint
	} else {
		var err error
		if found, err = op.insert(ctx); err != nil {
			return op.unavailable(err)
		}
	}
	switch {
	case found == nil:
		return nil
	case found.status == statusExpired:
		return expired()
	case found.fingerprint != nil && !bytes.Equal(found.fingerprint, op.fingerprint):
		m.mismatches.Add(1)
		return problem(http.StatusUnprocessableEntity, "idempotency_key_reused", "The key was used for a different request. Use a new key for a new operation.")
	case found.status == statusCompleted:
		m.replays.Add(1)
		found.response.header.Set(replayedHeader, "true")
		return &found.response
	case !found.leaseEnded:
		return inProgress()
	}
	switch err := op.takeOver(ctx, 0); {
	case errors.Is(err, ErrTakenOver):
		return inProgress()
	case err != nil:
		return op.unavailable(err)
	}
	return nil
}
