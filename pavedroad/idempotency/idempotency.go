// Package idempotency gives a repeated HTTP request one effect and one response.
//
// A [Middleware] writes the record of an Idempotency-Key in the handler's transaction, and
// sends the response after the commit. A [Transport] is the client's side of the contract.
//
// Only an explicit success commits. What a handler of [Middleware.Handle] does decides what
// happens to its transaction and its key:
//
//   - A status below 400 commits the transaction, and the response is stored.
//   - A refusal, such as 402, 409 or 422, is stored. The transaction is rolled back, unless the
//     handler has called [KeepWrites].
//   - An error, a panic, no response, 400, 401, 403, 404, 405, 408, 413, 415, 425, 429, 499, a 409
//     with Retry-After and any 5xx roll the transaction back. Before the first recovery point, the key
//     is released. After it, the operation stays in progress and the client gets 503.
//
// A handler that calls another service is a sequence of [Step] and [Call]. Each commits a recovery point.
//
// See https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md.
package idempotency

import (
	"cmp"
	"log/slog"
	"net/http"
	"sync"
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

	// Client names the caller in the metrics. The default is the tenant.
	Client func(*http.Request) string

	// Observe serves a request without a valid key under a new key, where it would get 400.
	// A retry of such a request has a second effect. The metrics count these requests by client
	// and operation, so that a live API can find its callers before it requires the key.
	Observe bool

	// Routes is the router on which the handlers are registered, without the
	// authentication around it. The resolver sends it the requests of stuck operations.
	// If Routes is nil, only a client's retry finishes such an operation.
	Routes http.Handler

	// TTL is how long a key may be retried. The default is 72 hours.
	TTL time.Duration

	// TenantTTL returns the TTL of one tenant, or 0 for TTL.
	TenantTTL func(tenant string) time.Duration

	// Lease is how long a handler has until its next recovery point or its response. Then
	// its context ends, and a retry may take over. The default is 30 seconds.
	Lease time.Duration

	// StuckAfter is the age at which an unfinished operation counts as stuck. The default is 5 minutes.
	//
	// By default the resolver tries again after 2 seconds, and then backs off as a [pavedroad.RetryPolicy]
	// does, up to 5 minutes. If StuckAfter is set, the resolver waits that long after each attempt.
	StuckAfter time.Duration

	// MaxAttempts is how often the resolver tries an operation before it leaves it to people: see
	// [Stuck]. With 0, an operation is queued after 12 attempts, and the resolver goes on until the
	// TTL ends. A client's retry resumes an operation either way. Only an attempt after a wait of
	// StuckAfter counts, so 12 attempts take over an hour by default.
	MaxAttempts int

	// MaxRequestBytes limits a request's body, and MaxResponseBytes a response's.
	// The default of each is 1 MiB.
	MaxRequestBytes, MaxResponseBytes int

	// CacheBytes is the size of a cache in the process, which spares the database in a storm of
	// retries. It repeats a replay for up to 5 seconds, and a 409 for one. 0 means no cache.
	// Do not set it if two requests of one tenant, host and URL can reach different databases or schemas.
	CacheBytes int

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

	retriesEarly bool // the program has not set Options.StuckAfter

	// uncommitted maps a scope to the fingerprint of a record that this process has inserted
	// and not committed. A copy is then answered without a connection. Safety does not depend on it.
	uncommitted sync.Map
	cache       *cache // nil without Options.CacheBytes

	upgrade    driver.Upgrade
	queue      driver.Upgrade
	otherRoles driver.Condition // a handler can switch to another role
	bypassed   sync.Once        // the warning about a response that was sent before the commit
	home       home
	counts     counts
	recent     recent
}

// New returns a middleware for a database that has the tables of [pavedroad.Idempotency].
// It panics if Tenant is nil or an option is negative.
func New[Tx any](db pavedroad.DB[Tx], options Options) *Middleware[Tx] {
	if options.Tenant == nil {
		panic("idempotency: Options.Tenant is nil; a service with one tenant returns a constant")
	}
	if min(options.TTL, options.Lease, options.StuckAfter) < 0 || min(options.MaxRequestBytes, options.MaxResponseBytes, options.MaxAttempts, options.CacheBytes) < 0 {
		panic("idempotency: an option is negative")
	}
	options.TTL = cmp.Or(options.TTL, defaultTTL)
	options.Lease = cmp.Or(options.Lease, 30*time.Second)
	retriesEarly := options.StuckAfter == 0
	options.StuckAfter = cmp.Or(options.StuckAfter, 5*time.Minute)
	options.MaxRequestBytes = cmp.Or(options.MaxRequestBytes, 1<<20)
	options.MaxResponseBytes = cmp.Or(options.MaxResponseBytes, 1<<20)
	options.Logger = cmp.Or(options.Logger, slog.Default())
	m := &Middleware[Tx]{db: driver.DB[Tx](db).Watched(driver.StatementLimit), options: options, retriesEarly: retriesEarly, cache: newCache(options.CacheBytes)}
	m.upgrade.Name, m.upgrade.Probe, m.upgrade.Log = contentMigration, hasContent, options.Logger
	m.upgrade.Missing = "Handle and Lookup answer 503, and Wrap finds a key only under the same route, a form only in the same bytes"
	m.queue.Name, m.queue.Probe, m.queue.Log = queueMigration, hasQueue(), options.Logger
	m.queue.Missing = "a stuck operation has no last error, and is queued for people only when its TTL ends"
	m.otherRoles.Probe, m.counts.keyAges = hasOtherRoles, newKeyAges()
	return m
}

func (m *Middleware[Tx]) ttl(tenant string) time.Duration {
	if m.options.TenantTTL == nil {
		return m.options.TTL
	}
	return cmp.Or(max(m.options.TenantTTL(tenant), 0), m.options.TTL)
}
