package access

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Options configure a Guard.
type Options struct {
	Users     string    // the users file; without it every caller has every right
	AnyHost   bool      // answer unauthenticated requests whatever their Host header is
	RateLimit int       // requests per second of one user, or else of one address; 0 means no limit
	Audit     io.Writer // may be nil
	Logger    *slog.Logger
}

// A Guard admits or refuses requests. It is safe for concurrent use.
type Guard struct {
	options  Options
	users    atomic.Pointer[directory] // nil without a users file
	origins  *http.CrossOriginProtection
	requests *limiter[login] // nil without a limit
	failures *limiter[login]
	hashing  chan struct{}
	auditing sync.Mutex
}

// New reads the users file. See Guard.Watch for later changes.
func New(o Options) (*Guard, error) {
	g := &Guard{
		options: o, origins: http.NewCrossOriginProtection(),
		failures: newLimiter[login](failureInterval, failureBurst), hashing: make(chan struct{}, 1),
	}
	if o.RateLimit > 0 {
		g.requests = newLimiter[login](time.Second/time.Duration(o.RateLimit), o.RateLimit)
	}
	if o.Users != "" {
		d, err := readDirectory(o.Users, nil)
		if err != nil {
			return nil, err
		}
		if len(d.byName) == 0 {
			o.Logger.Warn("the users file has no users, so every request is denied", slog.String("file", o.Users))
		}
		g.users.Store(d)
	}
	return g, nil
}

// A Response is a ResponseWriter that remembers its status.
type Response struct {
	http.ResponseWriter
	Status int // the caller sets it to 200, the status of a handler that sets none
}

// WriteHeader implements http.ResponseWriter.
func (w *Response) WriteHeader(status int) {
	w.Status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap serves http.ResponseController.
func (w *Response) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Serve refuses a request, or passes it to next with its caller in the context.
func (g *Guard) Serve(w *Response, r *http.Request, now time.Time, next http.Handler) {
	c, admitted := g.admit(w, r, now)
	if admitted && c != nil {
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), callerKey{}, c)))
	} else if admitted {
		next.ServeHTTP(w, r)
	}
	if g.options.Audit != nil {
		g.audit(r, c, w.Status, now)
	}
}

// admit answers a request that it refuses. The caller is nil where neither rights nor the audit log need one.
func (g *Guard) admit(w http.ResponseWriter, r *http.Request, now time.Time) (c *caller, ok bool) {
	d, key := g.users.Load(), login{address: address(r)}
	var wait time.Duration
	if d != nil {
		var u *user
		if u, wait = g.authenticate(r, d, now); u != nil {
			c, key = &caller{name: u.name, grants: u.grants}, login{name: u.name}
		}
	} else if names := certificateNames(r); len(names) > 0 {
		c, key = unrestricted(names[0]), login{name: names[0]}
	}
	if wait == 0 && g.requests != nil {
		wait = g.requests.take(key, now)
	}
	switch {
	case wait > 0:
		w.Header().Set("Retry-After", strconv.Itoa(int((wait+time.Second-1)/time.Second)))
		Refuse(w, 42901, "Too many requests or failed logins. Retry later.")
	case c == nil && d != nil:
		w.Header().Set("WWW-Authenticate", `Basic realm="evctl registry", charset="UTF-8"`)
		Refuse(w, 40101, "Unauthorized. Send a valid user and password, bearer token or client certificate.")
	case c == nil && !g.options.AnyHost && !isLocalHost(r.Host):
		Refuse(w, 40301, "Without authentication the Host header must be localhost or an IP address. Start the server with --users or --no-auth.")
	case g.origins.Check(r) != nil:
		Refuse(w, 40301, "Cross-origin requests from a browser are not allowed.")
	case c == nil && g.options.Audit != nil && !isRead(r):
		return unrestricted(""), true
	default:
		return c, true
	}
	return c, false
}

func unrestricted(name string) *caller { return &caller{name: name, grants: []Grant{{Admin, "*"}}} }

func isRead(r *http.Request) bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// isLocalHost reports whether a Host header is one that a web page cannot get by DNS rebinding.
func isLocalHost(host string) bool {
	if i := strings.LastIndexByte(host, ':'); i > strings.LastIndexByte(host, ']') {
		host = host[:i]
	}
	if host == "" || strings.EqualFold(strings.TrimSuffix(host, "."), "localhost") { // browsers always send a host
		return true
	}
	_, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(host, "["), "]"))
	return err == nil
}

// Refuse writes the error body that clients expect. The status is the first three digits of the code.
// The message must be ASCII.
func Refuse(w http.ResponseWriter, code int, message string) {
	w.Header().Set("Content-Type", "application/vnd.schemaregistry.v1+json")
	w.WriteHeader(code / 100)
	fmt.Fprintf(w, `{"error_code":%d,"message":%q}`, code, message)
}
