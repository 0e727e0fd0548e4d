// Package confluent reads a schema registry that speaks the REST interface of
// Confluent's: Confluent itself, Karapace, Redpanda, Apicurio and others.
//
// Call [Open]; the [Registry] is an evctl.Source. [Registry.Subjects] lists,
// [Registry.Mode] tells the compatibility mode, [Registry.WouldRefuse] asks the
// registry's own opinion of a new version. Only [Registry.Register]
// writes, and nothing deletes. Calls are repeated where that may
// help, answers are bounded, and an [*Error] says in one line why a registry
// could not be asked.
package confluent

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl/internal/files/cafile"
	"github.com/evctl/evctl/internal/text/password"
	"github.com/evctl/evctl/registry"
)

// Config says where the registry is and who asks.
type Config struct {
	URLs    []string // addresses of one registry, tried in turn
	Name    string   // the registry's name in schema refs
	Context string   // of the registry; empty means the default one. An address that ends in /contexts/NAME overrides it.
	// SubjectTemplate makes the registry's subject of ours: "{subject}-value".
	// Empty means that both have one name.
	SubjectTemplate string
	// Namer replaces SubjectTemplate if it is set.
	Namer   registry.Namer
	Timeout time.Duration // of one attempt; 5 seconds if zero

	User, Password string // basic authentication
	Token          string // or a bearer token
	CA, Cert, Key  string // PEM files: who signs the server, and the client's own

	// The OAuth client credentials grant, in place of User or Token.
	OAuthURL, OAuthClientID, OAuthClientSecret, OAuthScope string
	// Confluent Cloud requires these ids with a token: "lsrc-…" and "pool-…".
	LogicalCluster, IdentityPool string
}

// Environment fills the credentials from EVCTL_REGISTRY_USER, _PASSWORD,
// _TOKEN, _CA, _CERT, _KEY, _OAUTH_URL, _OAUTH_CLIENT_ID, _OAUTH_CLIENT_SECRET,
// _OAUTH_SCOPE, _LOGICAL_CLUSTER and _IDENTITY_POOL, as getenv (os.Getenv) has them.
func (c Config) Environment(getenv func(string) string) Config {
	for name, field := range map[string]*string{
		"USER": &c.User, "PASSWORD": &c.Password, "TOKEN": &c.Token, "CA": &c.CA, "CERT": &c.Cert, "KEY": &c.Key,
		"OAUTH_URL": &c.OAuthURL, "OAUTH_CLIENT_ID": &c.OAuthClientID, "OAUTH_CLIENT_SECRET": &c.OAuthClientSecret, "OAUTH_SCOPE": &c.OAuthScope,
		"LOGICAL_CLUSTER": &c.LogicalCluster, "IDENTITY_POOL": &c.IdentityPool,
	} {
		if value := getenv("EVCTL_REGISTRY_" + name); value != "" {
			*field = value
		}
	}
	return c
}

// A Registry is an open registry. It is safe for concurrent use. Versions that
// were read are kept in memory: they never change.
type Registry struct {
	transport http.RoundTripper
	config    Config
	client    *sr.Client

	mu    sync.Mutex
	cache map[cacheKey]*answer
}

// Transport returns the client's transport, for routes that Registry has no method for. It
// replaces a request's host with the registry's address, adds the credentials, and retries.
func (r *Registry) Transport() http.RoundTripper { return r.transport }

// placeholder is the address that the client believes in; the transport puts
// the real one in its place.
const placeholder = "http://registry.invalid"

// Open makes a client. It connects to nothing yet. The error is the caller's:
// an address or a file that cannot be used. An address that is empty or starts with mock://
// serves only [Registry.ForBundle].
func Open(c Config) (*Registry, error) { return openWith(c, sleepWithinDeadline) }

func openWith(c Config, sleep func(context.Context, time.Duration) bool) (*Registry, error) {
	if c.Timeout == 0 {
		c.Timeout = 5 * time.Second
	}
	if c.SubjectTemplate != "" && strings.Count(c.SubjectTemplate, subjectPart) != 1 {
		return nil, fmt.Errorf("subject template %q must contain {subject} exactly once", c.SubjectTemplate)
	}
	if len(c.URLs) == 1 && c.URLs[0] == "" || len(c.URLs) > 0 && strings.HasPrefix(c.URLs[0], "mock://") {
		c.URLs = []string{c.URLs[0][:min(len(c.URLs[0]), len("mock://"))]} // a mock's name need not be a valid host
		return newRegistry(c, noTransport{})
	}
	bases, err := addresses(c.URLs)
	if err != nil {
		return nil, err
	}
	inner, err := transport(c)
	if err != nil {
		return nil, err
	}
	authenticated, err := newAuthTransport(c, inner)
	if err != nil {
		return nil, err
	}
	return newRegistry(c, &retrying{inner: authenticated, bases: bases, timeout: c.Timeout, sleep: sleep})
}

var contextAddress = regexp.MustCompile(`//.+/contexts/:?([^/:]+):?/?$`)

func newRegistry(c Config, transport http.RoundTripper) (*Registry, error) {
	addedContext := c.Context // to the path of each request
	if parts := contextAddress.FindStringSubmatch(c.URLs[0]); parts != nil {
		c.Context, addedContext = parts[1], ""
	}
	client, err := sr.NewClient(
		sr.URLs(placeholder), sr.UserAgent("evctl"), sr.DefaultSchemaContext(addedContext),
		sr.HTTPClient(&http.Client{
			Transport:     transport,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		}),
	)
	if err != nil {
		return nil, err
	}
	return &Registry{transport: transport, config: c, client: client, cache: map[cacheKey]*answer{}}, nil
}

func addresses(urls []string) ([]*url.URL, error) {
	if len(urls) == 0 {
		return nil, errors.New("no registry URL is set")
	}
	var bases []*url.URL
	for _, text := range urls {
		u, err := url.Parse(text)
		switch {
		case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
			return nil, errors.New("the registry URL is not a valid http:// or https:// URL") // it may hold a secret
		case password.InHTTP(text):
			return nil, errors.New("the registry URL contains credentials: move them to EVCTL_REGISTRY_USER and EVCTL_REGISTRY_PASSWORD")
		case u.RawQuery != "" || u.Fragment != "":
			return nil, fmt.Errorf("the registry URL for %s must not have a query or fragment", u.Host)
		}
		bases = append(bases, u)
	}
	return bases, nil
}

func transport(c Config) (*http.Transport, error) {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12}
	if c.CA != "" {
		pool, err := cafile.Read(c.CA, cafile.FileAndSystem)
		if err != nil {
			return nil, fmt.Errorf("read the registry's CA: %w", err)
		}
		t.TLSClientConfig.RootCAs = pool
	}
	if (c.Cert == "") != (c.Key == "") {
		return nil, errors.New("the registry client certificate and key must be set together")
	}
	if c.Cert != "" {
		pair, err := tls.LoadX509KeyPair(c.Cert, c.Key)
		if err != nil {
			return nil, fmt.Errorf("read the client certificate: %w", err)
		}
		t.TLSClientConfig.Certificates = []tls.Certificate{pair}
	}
	return t, nil
}
