package access

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/server/users"
)

// Limits of failed logins.
const (
	failureBurst    = 10 // for one address and user
	failureInterval = time.Second
	maxHashWait     = 5 * time.Second // for the one slot in which passwords are hashed
)

// A login is where a password came from. The name is empty for an unknown user.
type login struct{ address, name string }

// authenticate returns the user of a request, or nil. A positive wait means that the credentials
// were not checked. An Authorization header takes precedence over a client certificate.
func (g *Guard) authenticate(r *http.Request, d *directory, now time.Time) (u *user, wait time.Duration) {
	header := r.Header.Get("Authorization")
	if header == "" {
		for _, name := range certificateNames(r) {
			if u := d.byName[name]; u != nil {
				return u, 0
			}
		}
		return nil, 0
	}
	if scheme, token, _ := strings.Cut(header, " "); strings.EqualFold(scheme, "Bearer") {
		return d.byToken[users.HashToken(strings.TrimSpace(token))], 0
	}
	name, secret, ok := r.BasicAuth()
	if !ok {
		return nil, 0
	}
	from := login{address: address(r)}
	if u = d.byName[name]; u != nil {
		if d.byToken[users.HashToken(secret)] == u { // for clients that know only basic authentication
			return u, 0
		}
		from.name = name
	}
	if wait := g.failures.wait(from, now); wait > 0 {
		return nil, wait
	}
	if u != nil && u.password != nil {
		if ok, wait = g.verify(r.Context(), u.password, secret, from); ok {
			return u, 0
		}
	}
	if wait == 0 {
		g.failures.take(from, now)
	}
	return nil, wait
}

// verify computes one slow hash at a time, and pauses as long again after a wrong password.
// So failed logins take at most half of one processor.
func (g *Guard) verify(ctx context.Context, p *password, secret string, from login) (ok bool, wait time.Duration) {
	digest := sha256.Sum256([]byte(p.hash + secret))
	if known := p.verified.Load(); known != nil {
		return subtle.ConstantTimeCompare(known[:], digest[:]) == 1, 0
	}
	ctx, cancel := context.WithTimeout(ctx, maxHashWait)
	defer cancel()
	select {
	case g.hashing <- struct{}{}:
	case <-ctx.Done():
		return false, maxHashWait
	}
	start := time.Now()
	if wait = g.failures.wait(from, start); wait > 0 || p.verified.Load() != nil { // changed while this request waited
		<-g.hashing
		return wait == 0 && *p.verified.Load() == digest, wait
	}
	if !users.VerifyPassword(p.hash, secret) {
		time.AfterFunc(time.Since(start), func() { <-g.hashing })
		return false, 0
	}
	p.verified.Store(&digest)
	<-g.hashing
	return true, 0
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
