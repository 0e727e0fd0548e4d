package access

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
	"golang.org/x/sync/singleflight"

	urlpassword "github.com/evctl/evctl/internal/text/password"

	"github.com/evctl/evctl/internal/sleep"
)

// Limits of the requests to an issuer.
const (
	minKeyAge     = time.Second // unknown keys cause no more requests than that
	maxKeyAge     = time.Minute // how long a withdrawn key stays valid
	issuerTimeout = 5 * time.Second
	maxIssuerBody = 1 << 20
)

// issuerDown means that a token may have a key that is not known yet.
type issuerDown struct{}

func (issuerDown) Error() string { return "the keys of the issuer cannot be fetched" }

// An issuer verifies the tokens of an OpenID Connect provider. It fetches the keys itself, because
// oidc.RemoteKeySet keeps a withdrawn key, and sends a request for every forged token.
type issuer struct {
	url, audience string
	client        *http.Client
	logger        *slog.Logger
	keys          atomic.Pointer[keys]
	fetching      singleflight.Group
}

// keys is the result of the latest fetch. After a failure, set is still that of the last success.
type keys struct {
	set      *oidc.StaticKeySet
	time     time.Time
	err      error
	verified memory[*claims]
}

func newIssuer(o Options) (*issuer, error) {
	if u, err := url.Parse(o.Issuer); err != nil || !isProtected(u) || u.User != nil || urlpassword.Misread(o.Issuer) {
		return nil, fmt.Errorf("%w: the OIDC issuer must be an https:// URL without credentials, or http:// on loopback", fs.ErrInvalid)
	}
	if o.Audience == "" || o.Users == "" {
		return nil, fmt.Errorf("%w: an OIDC issuer needs an audience, and a users file that gives rights to claims", fs.ErrInvalid)
	}
	i := &issuer{url: o.Issuer, audience: o.Audience, client: &http.Client{Transport: issuerTransport{}}, logger: o.Logger}
	i.keys.Store(&keys{set: &oidc.StaticKeySet{}})
	return i, nil
}

// isProtected reports whether nobody on the network can change what a URL answers.
func isProtected(u *url.URL) bool {
	ip, _ := netip.ParseAddr(u.Hostname())
	return u.Scheme == "https" && u.Host != "" || u.Scheme == "http" && (ip.IsLoopback() || u.Hostname() == "localhost")
}

// issuerTransport applies the rules for the issuer's URL to its keys and to redirects, and bounds each answer.
type issuerTransport struct{}

func (issuerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !isProtected(r.URL) {
		return nil, errors.New("the URL is not https://")
	}
	response, err := http.DefaultTransport.RoundTrip(r)
	if err == nil {
		response.Body = http.MaxBytesReader(nil, response.Body, maxIssuerBody)
	}
	return response, err
}

// verify checks a token's signature, issuer, audience and times.
func (i *issuer) verify(ctx context.Context, token string) (*claims, error) {
	k, sum := i.keys.Load(), sha256.Sum256([]byte(token))
	if c, ok := k.verified.get(sum); ok && time.Now().Before(c.expiry) {
		return c, nil
	}
	algorithms := []jose.SignatureAlgorithm{jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA}
	signed, err := jose.ParseSignedCompact(token, algorithms)
	if err != nil {
		return nil, errors.New("it is neither a user's token nor a JWT with a public-key signature")
	}
	if _, err := k.set.VerifySignature(ctx, token); err != nil {
		if k = i.refresh(); k.err != nil {
			return nil, issuerDown{}
		}
	}
	config := &oidc.Config{ClientID: i.audience, SupportedSigningAlgs: []string{signed.Signatures[0].Header.Algorithm}}
	verified, err := oidc.NewVerifier(i.url, k.set, config).Verify(ctx, token)
	if err != nil {
		return nil, err
	}
	c := &claims{expiry: verified.Expiry}
	if err := verified.Claims(c); err != nil {
		return nil, err
	}
	k.verified.put(sum, c)
	return c, nil
}

// refresh fetches the keys. Concurrent calls share one request.
func (i *issuer) refresh() *keys {
	result, _, _ := i.fetching.Do("", func() (any, error) {
		last := i.keys.Load()
		time.Sleep(time.Until(last.time.Add(minKeyAge)))
		set, err := i.fetch()
		if err != nil && last.err == nil {
			i.logger.Error("fetch the keys of the OIDC issuer; the previous keys stay in effect", slog.Any("error", err))
		} else if err == nil && last.err != nil {
			i.logger.Info("the OIDC issuer answers again")
		}
		next := &keys{set: cmp.Or(set, last.set), time: time.Now(), err: err}
		i.keys.Store(next)
		return next, nil
	})
	return result.(*keys)
}

func (i *issuer) fetch() (*oidc.StaticKeySet, error) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(context.Background(), i.client), issuerTimeout)
	defer cancel()
	provider, err := oidc.NewProvider(ctx, i.url)
	if err != nil {
		return nil, err
	}
	var document struct {
		URL  string            `json:"jwks_uri"`
		Keys []json.RawMessage `json:"keys"`
	}
	if err := provider.Claims(&document); err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, document.URL, nil)
	if err != nil {
		return nil, err
	}
	response, err := i.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK || json.Unmarshal(body, &document) != nil || document.Keys == nil {
		return nil, errors.Join(fmt.Errorf("%s answers %s without a key set", request.URL.Redacted(), response.Status), err)
	}
	set := &oidc.StaticKeySet{}
	for _, text := range document.Keys {
		var key jose.JSONWebKey // one of an unknown type does not spoil the others
		if key.UnmarshalJSON(text) == nil && key.IsPublic() && key.Use != "enc" {
			set.PublicKeys = append(set.PublicKeys, key.Key)
		}
	}
	return set, nil
}

// watch keeps the keys fresh until ctx ends.
func (i *issuer) watch(ctx context.Context) {
	for {
		i.refresh()
		if !sleep.For(ctx, maxKeyAge) {
			return
		}
	}
}
