// Package probe tests the idempotency contract of a running HTTP service as a black box.
// It knows no contract file and no finding: [Run] takes a [Config] and returns a [Report].
//
// URLs, header values and bodies are templates. Each is rendered once for a logical operation, and every duplicate sends the same bytes:
//
//	{{ref}}           a UUID that identifies the logical operation, the same in its setup, request and counter
//	{{key}}           its idempotency key; for counters
//	{{uuid4}}         a new UUID at each use; also {{uuid7}}
//	{{seq}} {{run}}   the number of the logical operation, and an id of the run
//	{{now}}           the time in RFC 3339
//	{{int LO HI}}     a random integer
//	{{fixture.NAME}}  a value that a setup request captured
//	{{secret NAME}}   an environment variable, removed from all output
//
// A success is a 2xx or a 303, plain or in gzip. A test is undecided if the environment could
// explain the response: another redirect, HTML (except with 409, 417 or 422), a timeout, throttling
// or bad TLS. A failed test, and a throttled round of a race, run again with new keys. Each request
// is sent once, on its own connection. P-06 holds back the last byte of both requests, and sends
// these bytes together. A best-effort operation skips P-20, P-20b, P-21b and P-27.
package probe

import (
	"context"
	"crypto/tls"
	"time"
)

// Defaults for the zero values of Config and Operation.
const (
	DefaultRounds    = 10
	DefaultOtherKeys = 300 // of the command; the zero value skips P-21b
	DefaultKeyAge    = 15 * time.Second
	DefaultTTL       = 72 * time.Hour
	DefaultLease     = 30 * time.Second
	DefaultTimeout   = 10 * time.Second
)

// Config is the input of a run. Only Operations is required.
type Config struct {
	Operations    []Operation
	Identity      Identity
	OtherIdentity Identity // another tenant, for P-08
	Allowed       []string // URLs whose origins may be probed besides loopback
	Only          []string // test ids; P-00 always runs
	Rounds        int      // of P-06
	OtherKeys     int      // the most operations between a request and its repeat in P-21b
	MaxEffects    int      // for the whole run, with setup requests and reruns; 0 allows every test one rerun
	Stub          string   // the address on which the vendor stub listens; without a host, loopback
	Waits         Waits
	TLS           *tls.Config // nil trusts the system's roots

	Metrics  string              // the URL of the service's metrics, for P-26
	Outboxes map[string][]string // the event types of each outbox table, for P-25

	// Watch begins to read tables of the service's database, for P-24, P-25 and P-31.
	Watch func(ctx context.Context, tables []string) (Watch, error)
	// Produce writes a record to a topic. With it, the operations are consumers, and the tests are [ConsumerTests].
	Produce func(ctx context.Context, topic, key, value string) error
	// Restart kills the service and starts it again, for P-17, P-20, P-20b and P-27. It may return before the service listens.
	Restart func(context.Context) error
	// Progress is called before each test.
	Progress func(operation, test string, done, total int)
	// Getenv reads {{secret NAME}}; nil is os.Getenv.
	Getenv func(string) string
}

// Waits are the durations of a run. A zero value has the default in parentheses.
type Waits struct {
	Request    time.Duration // the limit of one exchange (DefaultTimeout)
	Replay     time.Duration // before the second replay of P-01 (500 ms)
	Sync       time.Duration // before the last bytes of a race (30 ms)
	Stall      time.Duration // for a request with the stall header to reach its handler (200 ms)
	InFlight   time.Duration // how long a duplicate may wait for a stalled original (2.5 s)
	Poll       time.Duration // before the first retry of a key in progress; later waits grow (100 ms)
	RetryAfter time.Duration // the longest wait for a 429 or 503 (2 s)
	Startup    time.Duration // for the service to listen after Restart (30 s)
	Grace      time.Duration // after the lease, before a key counts as stuck (5 s)
	Accepted   time.Duration // for the effect of a request that got 202 (30 s)
	Earlier    time.Duration // the least age of the key that P-21 repeats (DefaultKeyAge)
	OtherKeys  time.Duration // the longest that P-21b sends other keys (10 s)
}

// Identity is a credential, sent as the header "Header: Prefix+Secret". Without a secret, nothing is sent.
type Identity struct {
	Header string // such as Authorization
	Prefix string // such as "Bearer "
	Secret string
	Env    string // the variable that holds Secret, for curl lines
}

// Request is the template of a request.
type Request struct {
	Method string            // POST if empty
	URL    string            // absolute; placeholders may stand in the path and the query
	Header map[string]string // Content-Type is application/json unless set
	Body   string
}

// Setup is a request that runs, with its own key, before each logical operation.
type Setup struct {
	Request
	Capture map[string]string // fixture name to a JSON pointer into the response, or to a header name
}

// Operation is one endpoint or consumer under test.
type Operation struct {
	Name string
	Request
	Setup         []Setup
	ID            string // JSON pointer to the created resource's id; if empty, Location or an id member is used
	Counter       Counter
	Mutate        string            // JSON pointer to a value that stays valid when changed; P-03 starts with it
	Volatile      []string          // values that may differ between retries: JSON pointers, or ?NAME for the query
	BusinessError string            // a body that gets a deterministic 4xx, for P-09
	StallHeader   map[string]string // makes the handler slow, for P-05
	TTL           time.Duration
	Lease         time.Duration
	OpaqueKeys    bool // the service reads no time from a key, so P-13 cannot be decided
	UUIDKeys      bool // the service may refuse a key that is no UUIDv7
	BestEffort    bool // records may be lost, so P-20, P-20b, P-21b and P-27 do not apply
	CallsVendor   bool // a call with a side effect is declared, so P-27 does not apply
	ExpiredStatus int  // zero allows 422 and 410

	Timeout time.Duration // of the operation, for P-23
	Calls   int           // to other systems, as declared
	Tables  []string      // hold the effect
	Record  string        // the table of idempotency records, or the inbox
	Topic   string        // of a consumer, whose Body is an event
}

// Counter counts effects by Get or by Query. The count is read before and after, so it may include earlier effects.
type Counter struct {
	Get     string // URL template
	Pointer string // JSON pointer to a number or an array in the response; empty for the whole body

	Query string // SQL template; placeholders become $1, $2 and so on, with strings as arguments
	SQL   func(ctx context.Context, query string, args ...any) (int, error)
}
