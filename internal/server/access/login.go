package access

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/server/users"
)

// A login is where a password came from. The name is empty for an unknown user.
type login struct{ address, name string }

// A refusal is the answer to a request that is not admitted. The zero value admits.
type refusal struct {
	code    int // see Refuse
	message string
	wait    time.Duration // after which a retry may succeed
}

// retryAfter returns the zero refusal if there is nothing to wait for.
func retryAfter(wait time.Duration) refusal {
	if wait <= 0 {
		return refusal{}
	}
	return refusal{42901, "Too many requests or failed logins. Retry later.", wait}
}

// authenticate returns the caller of a request, or nil. The refusal is zero if there is nothing more
// to say than that. An Authorization header takes precedence over a client certificate.
func (g *Guard) authenticate(r *http.Request, d *directory, now time.Time) (*caller, refusal) {
	header := r.Header.Get("Authorization")
	if header == "" {
		for _, name := range certificateNames(r) {
			if u := d.byName[name]; u != nil {
				return u.caller(), refusal{}
			}
		}
		return nil, refusal{}
	}
	if scheme, token, _ := strings.Cut(header, " "); strings.EqualFold(scheme, "Bearer") {
		return g.bearer(r, d, strings.TrimSpace(token))
	}
	name, secret, ok := r.BasicAuth()
	if !ok {
		return nil, refusal{}
	}
	u, from := d.byName[name], login{address: address(r)}
	if u != nil {
		if d.byToken[users.HashToken(secret)] == u { // for clients that know only basic authentication
			return u.caller(), refusal{}
		}
		from.name = name
	}
	if u == nil || u.password == nil {
		return nil, retryAfter(g.failures.take(from, now))
	}
	if ok, wait := g.checkPassword(r.Context(), u.password, secret, from, now); !ok {
		return nil, retryAfter(wait)
	}
	return u.caller(), refusal{}
}

// bearer authenticates the token of a user, or else one of the issuer.
func (g *Guard) bearer(r *http.Request, d *directory, token string) (*caller, refusal) {
	if u := d.byToken[users.HashToken(token)]; u != nil {
		return u.caller(), refusal{}
	} else if g.issuer == nil {
		return nil, refusal{}
	}
	claims, err := g.issuer.verify(r.Context(), token)
	if errors.Is(err, issuerDown{}) {
		return nil, refusal{50301, "The bearer token cannot be checked: " + err.Error() + ". Retry later.", minKeyAge}
	} else if err != nil {
		return nil, refusal{code: 40101, message: "Unauthorized. The bearer token is refused: " + err.Error()}
	}
	c := claims.caller(d)
	if len(c.grants) == 0 {
		return c, refusal{code: 40301, message: "The bearer token is valid, but the users file gives its claims no right."}
	}
	return c, refusal{}
}

// certificateNames returns the common name, DNS names and URIs of a verified client certificate.
func certificateNames(r *http.Request) []string {
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		return nil
	}
	leaf := r.TLS.VerifiedChains[0][0]
	names := append([]string{leaf.Subject.CommonName}, leaf.DNSNames...)
	for _, uri := range leaf.URIs {
		names = append(names, uri.String())
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// address returns the peer's address without its port. Forwarding headers are not trusted.
func address(r *http.Request) string {
	if i := strings.LastIndexByte(r.RemoteAddr, ':'); i >= 0 {
		return r.RemoteAddr[:i]
	}
	return r.RemoteAddr
}
