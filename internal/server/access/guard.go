package access

import (
	"cmp"
	"context"
	"encoding/json"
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
	Users              string    // the users file; without it every caller has every right
	Issuer             string    // the URL of an OpenID Connect provider; may be empty
	Audience           string    // that the tokens of the issuer must have
	RequireCertificate bool      // refuse a request without a verified client certificate
	AnyHost            bool      // answer unauthenticated requests whatever their Host header is
	RateLimit          int       // requests per second of one user, or else of one address; 0 means no limit
	Audit              io.Writer // may be nil
	Logger             *slog.Logger
}

// A Guard admits or refuses requests. It is safe for concurrent use.
type Guard struct {
	options  Options
	users    atomic.Pointer[directory] // nil without a users file
	issuer   *issuer                   // nil without one
	origins  *http.CrossOriginProtection
	requests *limiter[login] // nil without a limit
	failures *limiter[login]
	hashing  slot
	auditing sync.Mutex
}

// New reads the users file. See Guard.Watch for later changes.
func New(o Options) (*Guard, error) {
	g := &Guard{
		options: o, origins: http.NewCrossOriginProtection(),
		failures: newLimiter[login](failureInterval, failureBurst), hashing: make(slot, 1),
	}
	if o.RateLimit > 0 {
		g.requests = newLimiter[login](time.Second/time.Duration(o.RateLimit), o.RateLimit)
	}
	if o.Issuer != "" || o.Audience != "" {
		var err error
		if g.issuer, err = newIssuer(o); err != nil {
			return nil, err
		}
	}
	if o.Users != "" {
		d, err := readDirectory(o.Users, nil)
		if err != nil {
			return nil, err
		}
		if len(d.byName)+len(d.byClaims) == 0 {
			o.Logger.Warn("the users file has no users, so every request is denied", slog.String("file", o.Users))
		} else if len(d.byClaims) > 0 && g.issuer == nil {
			o.Logger.Warn("the users with claims have no effect without an OIDC issuer", slog.String("file", o.Users))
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
	c, refused := g.admit(r, now)
	if refused.code != 0 {
		refused.write(w)
	} else if c != nil {
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), callerKey{}, c)))
	} else {
		next.ServeHTTP(w, r)
	}
	if g.options.Audit != nil {
		g.audit(r, c, w.Status, now)
	}
}

// admit returns a nil caller where neither rights nor the audit log need one.
func (g *Guard) admit(r *http.Request, now time.Time) (c *caller, refused refusal) {
	d := g.users.Load()
	if g.options.RequireCertificate && (r.TLS == nil || len(r.TLS.VerifiedChains) == 0) {
		refused = refusal{code: 40301, message: "A client certificate is required."}
	} else if d != nil {
		c, refused = g.authenticate(r, d, now)
	} else if names := certificateNames(r); len(names) > 0 {
		c = unrestricted(names[0])
	}
	if refused.wait == 0 && g.requests != nil {
		key := login{address: address(r)}
		if c != nil {
			key = login{name: c.name}
		}
		refused = cmp.Or(retryAfter(g.requests.take(key, now)), refused)
	}
	switch {
	case refused.code != 0:
	case c == nil && d != nil:
		refused = refusal{code: 40101, message: "Unauthorized. Send a valid user and password, bearer token or client certificate."}
	case c == nil && !g.options.AnyHost && !isLocalHost(r.Host):
		refused = refusal{code: 40301, message: "Without authentication the Host header must be localhost or an IP address. Start the server with --users or --no-auth."}
	case g.origins.Check(r) != nil:
		refused = refusal{code: 40301, message: "Cross-origin requests from a browser are not allowed."}
	case c == nil && g.options.Audit != nil && !isRead(r):
		c = unrestricted("")
	}
	return c, refused
}

func (r refusal) write(w http.ResponseWriter) {
	if r.wait > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int((r.wait+time.Second-1)/time.Second)))
	}
	if r.code/100 == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Basic realm="evctl registry", charset="UTF-8"`)
	}
	Refuse(w, r.code, r.message)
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
func Refuse(w http.ResponseWriter, code int, message string) {
	w.Header().Set("Content-Type", "application/vnd.schemaregistry.v1+json")
	w.WriteHeader(code / 100)
	quoted, _ := json.Marshal(message)
	fmt.Fprintf(w, `{"error_code":%d,"message":%s}`, code, quoted)
}
