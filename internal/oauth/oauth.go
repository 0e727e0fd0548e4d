// Package oauth gets access tokens by the OAuth 2.0 client credentials grant, for
// the registry and Kafka clients. Its errors never contain the client secret.
package oauth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/evctl/evctl/internal/text/password"
)

// timeout limits the request for one token.
const timeout = 15 * time.Second

// Config identifies a client at a token endpoint. The zero value means no OAuth.
type Config struct {
	URL, ClientID, ClientSecret string
	Scope                       string // separated by spaces
}

// A Source caches a token until shortly before it expires. It is safe for concurrent use.
type Source struct {
	grant  clientcredentials.Config
	host   string
	client *http.Client

	mu    sync.Mutex
	token *oauth2.Token
}

// New checks the configuration and sends no request. A nil transport is the default one.
func New(c Config, transport http.RoundTripper) (*Source, error) {
	u, err := url.Parse(c.URL)
	switch {
	case c.URL == "" || c.ClientID == "" || c.ClientSecret == "":
		return nil, errors.New("OAuth requires a token URL, a client id and a client secret")
	case err != nil || u.Host == "" || u.User != nil || password.Misread(c.URL) || u.Scheme != "http" && u.Scheme != "https":
		return nil, errors.New("the OAuth token URL must be an http:// or https:// URL without credentials")
	}
	return &Source{
		grant: clientcredentials.Config{TokenURL: c.URL, ClientID: c.ClientID, ClientSecret: c.ClientSecret, Scopes: strings.Fields(c.Scope)},
		host:  u.Host,
		// A redirect would send the secret to another address.
		client: &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
	}, nil
}

// Token returns a valid access token. The error is an [*Error].
func (s *Source) Token(ctx context.Context) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.token.Valid() {
		ctx, cancel := context.WithTimeout(context.WithValue(ctx, oauth2.HTTPClient, s.client), timeout)
		defer cancel()
		token, err := s.grant.Token(ctx)
		if err != nil {
			return "", s.explain(err)
		}
		s.token = token
	}
	return s.token.AccessToken, nil
}

// Discard drops a token that a server rejected, unless it was replaced already.
func (s *Source) Discard(token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.token != nil && s.token.AccessToken == token {
		s.token = nil
	}
}

// An Error says why the token endpoint issued no token.
type Error struct {
	Temporary bool // another attempt may succeed
	message   string
}

func (e *Error) Error() string { return e.message }

// explain omits the response body, which may repeat the request.
func (s *Source) explain(err error) *Error {
	var (
		refused *oauth2.RetrieveError
		network *url.Error
	)
	cause, temporary := "the response has no access token; check the token URL", false
	switch {
	case errors.As(err, &refused):
		status := refused.Response.StatusCode
		cause, temporary = fmt.Sprintf("HTTP %d %s", status, http.StatusText(status)), status == http.StatusTooManyRequests || status/100 == 5
		if refused.ErrorCode != "" {
			cause += fmt.Sprintf(": %.60q", strings.ReplaceAll(refused.ErrorCode, s.grant.ClientSecret, "***"))
		}
	case errors.Is(err, context.DeadlineExceeded):
		cause = "no response in time"
	case errors.As(err, &network):
		cause, temporary = network.Err.Error(), true
	}
	return &Error{temporary, "get an OAuth token from " + s.host + ": " + cause}
}
