package idempotency

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A handler is the service's code, in either form.
type handler struct {
	name string // empty for Wrap
	call func(http.ResponseWriter, *http.Request) error
}

// Handle returns the handler of one operation, which requires an Idempotency-Key except with
// GET, HEAD and OPTIONS. Put it inside authentication. The package comment says what commits.
//
// The operation's name and the tenant are the scope of a key, and part of each [DerivedKey], so
// keep the name when the route changes. Handle panics if the name is empty. It answers 503 while
// the migration idempotency/0002 is pending.
//
// After an error the client gets 500, or the handler's own response if that is a failure which
// is never stored. The response is buffered, and the handler's context does not end when the
// client goes away.
//
// A key may be in double quotes. A request that has used a key is also recognised under any other
// operation's name. One name is one operation, so the routes of two hosts need different names.
//
// The fingerprint of a request covers its method, path, query and body. For JSON it ignores white space,
// the order of members and Options.VolatileFields, but 1 and 1.0 differ. For a form it ignores the order
// of different fields and the multipart boundary. Other processes see the fingerprint only after the
// first commit. Until then they answer a different request with 409 instead of 422.
//
// A replay has the stored body and the handler's headers, without Set-Cookie, Date, trailers and
// connection headers. A stored gzip body is decompressed for a client that does not accept gzip.
//
// An error is application/problem+json with one of these codes. Each 409 and 503 has Retry-After.
//
//   - 400 idempotency_key_missing: the request has no key.
//   - 400 idempotency_key_malformed: the key is invalid, is sent twice, or is a UUIDv7 over 5 minutes in
//     the future.
//   - 400 request_incomplete: the body cannot be read.
//   - 400 idempotency_scope_invalid: the tenant is not valid UTF-8, has a NUL, or is too long for an
//     index.
//   - 401 unauthenticated: Options.Tenant returned "".
//   - 409 idempotency_key_in_progress: another attempt is running.
//   - 413 request_too_large: the body exceeds Options.MaxRequestBytes.
//   - 415 protocol_unsupported: the request is gRPC, gRPC-Web or a Connect stream, whose failures have
//     the status 200.
//   - 422 idempotency_key_reused: the key was used for a different request.
//   - 422 idempotency_key_expired: the key is older than the TTL.
//   - 500 internal_error: the handler failed, panicked, sent nothing, or exceeded
//     Options.MaxResponseBytes.
//   - 503 transaction_conflict: the transaction met a serialization failure or a deadlock.
//   - 503 deadline_exceeded: the handler failed after its deadline.
//   - 503 idempotency_store_unavailable: the database failed, or had no free connection for 5 seconds.
//   - 503 idempotency_outcome_unknown: the request failed at COMMIT or after a recovery point.
func (m *Middleware[Tx]) Handle(operation string, handle func(http.ResponseWriter, *http.Request) error) http.Handler {
	if operation == "" || !storable(operation) {
		panic("idempotency: an operation needs a name, in UTF-8")
	}
	return m.route(handler{operation, handle})
}

// Wrap is [Middleware.Handle] for an [http.Handler]. The operation's name is the method and the
// request's Pattern (or its path, if the router sets no pattern), so put Wrap inside the router.
//
// Deprecated: Use Handle. Under Wrap, a handler that sends nothing has succeeded with 200, unless
// the writer is echo's or gin's, and a stored refusal such as 422 commits the handler's writes.
func (m *Middleware[Tx]) Wrap(wrapped http.Handler) http.Handler {
	return m.route(handler{call: func(w http.ResponseWriter, r *http.Request) error {
		wrapped.ServeHTTP(w, r)
		return nil
	}})
}

func (m *Middleware[Tx]) route(h handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		op := &operation[Tx]{m: m, handler: h, outer: w, request: r}
		if stuck, ok := r.Context().Value(resolverKey{}).(*resolution); ok && !stuck.arrived {
			op.resume(stuck)
			return
		}
		switch r.Method {
		case http.MethodGet, http.MethodHead, http.MethodOptions:
			op.read()
		default:
			if answer := op.serve(); !op.bypassed {
				answer.send(w)
			}
		}
	})
}

// read runs the handler for a request that needs no key.
func (op *operation[Tx]) read() {
	if op.name == "" {
		op.call(op.outer, op.request)
		return
	}
	w := &watchedWriter{ResponseWriter: op.outer}
	if err := op.call(w, op.request); err != nil {
		op.m.options.Logger.ErrorContext(op.request.Context(), "idempotency: the handler failed", "endpoint", op.name, "error", err)
		if !w.started {
			failed().send(op.outer)
		}
	}
}

func (op *operation[Tx]) serve() *response {
	m, r := op.m, op.request
	op.tenant, op.endpoint = m.options.Tenant(r), cmp.Or(op.name, endpoint(r))
	if refusal := checkTenant(op.tenant); refusal != nil {
		return refusal
	}
	// These protocols report a failure after the status 200, so it would commit.
	if kind := mediaType(r); op.name != "" && (strings.HasPrefix(kind, "application/grpc") || strings.HasPrefix(kind, "application/connect+")) {
		return problem(http.StatusUnsupportedMediaType, "protocol_unsupported", "The operation needs a protocol whose HTTP status is the outcome, such as unary Connect.")
	}
	if op.client = op.tenant; m.options.Client != nil {
		op.client = m.options.Client(r)
	}
	if refusal := op.readKey(); refusal != nil {
		return refusal
	}
	var err error
	op.body, err = io.ReadAll(http.MaxBytesReader(op.outer, cmp.Or[io.ReadCloser](r.Body, http.NoBody), int64(m.options.MaxRequestBytes)))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return problem(http.StatusRequestEntityTooLarge, "request_too_large", "The request body exceeds the limit.")
	} else if err != nil {
		return problem(http.StatusBadRequest, "request_incomplete", "The request body could not be read.")
	}
	op.identity = identify(r, op.body, m.options.VolatileFields)
	requested := op.scope // a takeover may change the endpoint
	if answer := op.acquire(r.Context()); answer != nil {
		return answer
	}
	if m.cache != nil {
		defer m.cache.forget(cacheKeyOf(requested, op.identity)) // the 409 of its copies ends with the attempt
	}
	return op.run()
}

// endpoint is the route's pattern with the request's method.
func endpoint(r *http.Request) string {
	pattern := cmp.Or(r.Pattern, r.URL.EscapedPath())
	return r.Method + " " + strings.TrimLeft(strings.TrimPrefix(pattern, r.Method), " \t")
}

func storable(text string) bool { return utf8.ValidString(text) && !strings.Contains(text, "\x00") }

func checkTenant(tenant string) *response {
	switch {
	case tenant == "":
		return problem(http.StatusUnauthorized, "unauthenticated", "The request has no authenticated tenant.")
	case !storable(tenant):
		return invalidScope()
	}
	return nil
}

// readKey sets the operation's key, or returns why the request is refused.
func (op *operation[Tx]) readKey() *response {
	key, err := parseKey(op.request.Header.Values(keyHeader))
	minted, dated := keyTime(key)
	if dated && time.Until(minted) > maxClockSkew {
		err = errors.New("the UUIDv7 is dated in the future; check the client's clock")
	}
	op.countRequest(err)
	switch {
	case err != nil && op.m.options.Observe:
		key = NewKey()
		op.outer.Header().Set(keyHeader, key) // for a retry after an unknown outcome
	case errors.Is(err, errNoKey):
		return problem(http.StatusBadRequest, "idempotency_key_missing", "Send an Idempotency-Key header, such as a UUIDv7.")
	case err != nil:
		return malformed(err)
	case dated:
		op.m.counts.keyAges.Observe(max(time.Since(minted).Seconds(), 0))
		if time.Since(minted) > op.m.ttl(op.tenant) {
			return op.expired()
		}
	}
	op.key = key
	return nil
}

// acquire makes the operation the owner of its key, or returns the answer to a repeated request.
func (op *operation[Tx]) acquire(ctx context.Context) *response {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	m := op.m
	found, err := op.claimOrRecall(ctx)
	switch {
	case unstorable(err):
		return invalidScope()
	case errors.Is(err, errNotMigrated):
		return problem(http.StatusServiceUnavailable, codeUnavailable, "The service waits for migration "+contentMigration+". Retry with the same key.")
	case err != nil:
		return op.unavailable(err)
	case found == nil:
		return nil
	case found.status == statusExpired:
		return op.expired()
	case found.differs:
		op.count(&m.counts.mismatches)
		return problem(http.StatusUnprocessableEntity, "idempotency_key_reused", "The key was used for a different request. Use a new key for a new operation.")
	case found.status == statusCompleted:
		op.count(&m.counts.replays)
		found.response.header.Set(replayedHeader, "true")
		return found.response.readableBy(op.request)
	case !found.leaseEnded:
		return op.inProgress()
	}
	op.endpoint = found.endpoint // the operation keeps its derived keys
	switch err := op.takeOver(ctx, 0); {
	case errors.Is(err, ErrTakenOver):
		return op.inProgress()
	case err != nil:
		return op.unavailable(err)
	}
	return nil
}

// claimOrRecall is claim, unless the cache has the record.
func (op *operation[Tx]) claimOrRecall(ctx context.Context) (*record, error) {
	if !op.m.usesCache() {
		return op.claim(ctx)
	}
	return op.m.cache.read(ctx, cacheKeyOf(op.scope, op.identity), op.claim)
}

// unstorable reports whether the database refused a scope for its characters or its length.
func unstorable(err error) bool {
	state := driver.State(err)
	return state == "22021" || state == "22P05" || state == "54000"
}
