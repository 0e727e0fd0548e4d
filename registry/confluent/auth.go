package confluent

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/evctl/evctl/internal/oauth"
)

// authTransport adds the credentials to each request, and removes them from error responses.
type authTransport struct {
	inner  http.RoundTripper
	config Config
	tokens *oauth.Source // nil without OAuth
}

func newAuthTransport(c Config, inner http.RoundTripper) (*authTransport, error) {
	a := &authTransport{inner: inner, config: c}
	grant := oauth.Config{URL: c.OAuthURL, ClientID: c.OAuthClientID, ClientSecret: c.OAuthClientSecret, Scope: c.OAuthScope}
	var err error
	switch {
	case c.Token != "" && c.User != "":
		err = errors.New("both a user and a token are set for the registry: set only one")
	case grant == oauth.Config{}:
	case c.Token != "" || c.User != "":
		err = errors.New("both OAuth and a user or token are set for the registry: set only one")
	default:
		a.tokens, err = oauth.New(grant, inner)
	}
	return a, err
}

// RoundTrip implements http.RoundTripper. An OAuth token that the registry rejects
// is replaced once, since it may have been revoked before its expiry.
func (a *authTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	for renewed := false; ; renewed = true {
		token := a.config.Token
		if a.tokens != nil {
			var err error
			if token, err = a.tokens.Token(req.Context()); err != nil {
				return nil, err
			}
		}
		resp, err := a.send(req, token)
		if err != nil || resp.StatusCode != http.StatusUnauthorized || a.tokens == nil || renewed {
			return resp, err
		}
		a.tokens.Discard(token)
	}
}

// send makes one request and reads the whole response.
func (a *authTransport) send(req *http.Request, token string) (resp *http.Response, err error) {
	req = req.Clone(req.Context())
	if req.GetBody != nil {
		if req.Body, err = req.GetBody(); err != nil {
			return nil, err
		}
	}
	c := a.config
	basic := base64.StdEncoding.EncodeToString([]byte(c.User + ":" + c.Password))
	switch {
	case token != "":
		req.Header.Set("Authorization", "Bearer "+token)
	case c.User != "":
		req.Header.Set("Authorization", "Basic "+basic)
	}
	for name, value := range map[string]string{"Target-Sr-Cluster": c.LogicalCluster, "Confluent-Identity-Pool-Id": c.IdentityPool} {
		if value != "" {
			req.Header.Set(name, value)
		}
	}
	if resp, err = a.inner.RoundTrip(req); err != nil {
		return nil, err
	}
	body, err := readBody(resp)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode >= http.StatusBadRequest {
		body = redact(body, token, basic, c.Password)
	}
	resp.Body = io.NopCloser(bytes.NewReader(body))
	return resp, nil
}

// minSecret is the length below which a secret matches ordinary text by chance.
const minSecret = 5

// redact masks secrets in an error response: gateways quote the header that they reject.
func redact(body []byte, secrets ...string) []byte {
	mask := func(text string) string {
		for _, secret := range secrets {
			if len(secret) >= minSecret {
				text = strings.ReplaceAll(text, secret, "***")
			}
		}
		return text
	}
	var fields map[string]any
	if json.Unmarshal(body, &fields) != nil {
		return []byte(mask(string(body)))
	}
	for name, value := range fields {
		if text, ok := value.(string); ok {
			fields[name] = mask(text)
		}
	}
	body, _ = json.Marshal(fields) // decoded JSON always encodes
	return body
}
