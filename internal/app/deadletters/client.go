// Package deadletters does the work of evctl dead-letters, as a client of inbox.Admin.
// It declares the API's types again, so that the command does not link the inbox and its tracing.
package deadletters

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/cafile"
	"github.com/evctl/evctl/internal/text/password"
)

const (
	envToken   = "EVCTL_ADMIN_TOKEN"
	envHeaders = "EVCTL_ADMIN_HEADERS"
	envCA      = "EVCTL_ADMIN_CA"
	envCert    = "EVCTL_ADMIN_CERT"
	envKey     = "EVCTL_ADMIN_KEY"

	defaultPath    = "/v1/admin/dead-letters"
	requestTimeout = 6 * time.Minute // the service ends a change after 5
	maxAnswer      = 256 << 20

	credentialsHint = "set " + envToken + " to a bearer token, or " + envHeaders + ` to lines of "Name: value"`
	addressHint     = "give the address at which the service mounts inbox.Admin, such as https://billing.internal" + defaultPath
)

// A letter is a dead letter of the admin API.
type letter struct {
	ID             int64     `json:"dead_letter_id"`
	Consumer       string    `json:"consumer"`
	EventID        string    `json:"event_id"`
	AggregateType  string    `json:"aggregate_type"`
	AggregateID    string    `json:"aggregate_id"`
	Version        int64     `json:"aggregate_version"`
	Epoch          int64     `json:"writer_epoch"`
	Status         string    `json:"status"`
	Reason         string    `json:"reason"`
	ParkedBehindIt int       `json:"parked_behind_it"`
	FirstSeen      time.Time `json:"first_seen"`
	Attempts       int       `json:"attempts,omitzero"`
	NextAttempt    time.Time `json:"next_attempt,omitzero"`
	CorrectedBy    string    `json:"corrected_by,omitzero"`
	Origin         *struct {
		Topic     string `json:"topic"`
		Partition int32  `json:"partition"`
		Offset    int64  `json:"offset"`
	} `json:"origin,omitzero"`
	Record  []byte `json:"record,omitzero"`
	Discard *struct {
		By         string    `json:"by"`
		Why        string    `json:"why"`
		At         time.Time `json:"at"`
		Quarantine bool      `json:"quarantine"`
		Recorded   bool      `json:"recorded"`
	} `json:"discard,omitzero"`
}

// A problem is the admin API's own answer about one dead letter.
type problem struct{ Code, Detail string }

func (p *problem) Error() string { return p.Detail }

// A Client calls the admin API of one service.
type Client struct {
	url    url.URL // of the list; it ends in a slash
	header http.Header
	http   http.Client
}

// NewClient takes the credentials from the environment.
func NewClient(address string, getenv func(string) string) (*Client, error) {
	u, err := url.Parse(address)
	switch {
	case password.InHTTP(address):
		return nil, usage.Errorf(credentialsHint, "the URL contains credentials")
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.RawQuery+u.Fragment != "":
		return nil, usage.Errorf(addressHint, "%q is not an http or https URL without a query", password.Bare(address))
	case strings.Trim(u.Path, "/") == "":
		u.Path = defaultPath
	}
	c := &Client{url: *u.JoinPath("/"), header: http.Header{}}
	if token := strings.TrimSpace(getenv(envToken)); strings.ContainsFunc(token, unicode.IsControl) {
		return nil, usage.Errorf(credentialsHint, "%s contains a control character", envToken)
	} else if token != "" {
		c.header.Set("Authorization", "Bearer "+token)
	}
	for i, line := range strings.Split(getenv(envHeaders), "\n") {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		name, value, ok := strings.Cut(line, ":")
		if !ok || !regexp.MustCompile(`^[\w.-]+$`).MatchString(name) || strings.ContainsFunc(value, unicode.IsControl) {
			return nil, usage.Errorf(credentialsHint, "line %d of %s is not a header", i+1, envHeaders)
		}
		c.header.Set(name, strings.TrimSpace(value))
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig, err = tlsConfig(getenv)
	// A redirect would take the credentials elsewhere, or turn a change into a GET.
	c.http = http.Client{Transport: transport, Timeout: requestTimeout, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return c, err
}

func tlsConfig(getenv func(string) string) (*tls.Config, error) {
	config := &tls.Config{}
	if file := getenv(envCA); file != "" {
		roots, err := cafile.Read(file, cafile.FileOnly)
		if err != nil {
			return nil, usage.Errorf("", "%s does not name a readable PEM file with a certificate", envCA)
		}
		config.RootCAs = roots
	}
	if cert, key := getenv(envCert), getenv(envKey); cert+key != "" {
		pair, err := tls.LoadX509KeyPair(cert, cmp.Or(key, cert))
		if err != nil { // the error may quote a key that was given in the place of its file
			return nil, usage.Errorf("", "%s and %s do not name readable PEM files with a certificate and its key", envCert, envKey)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// call sends a GET, or a POST if there is a body. complete reports whether the answer is one of the API.
func (c *Client) call(ctx context.Context, path string, query url.Values, body, answer any, complete func() bool) error {
	u, method, text := c.url.JoinPath(path), http.MethodGet, []byte(nil)
	if path == "" {
		u = new(c.url)
	}
	if u.RawQuery = query.Encode(); body != nil {
		method = http.MethodPost
		text, _ = json.Marshal(body) // strings only
	}
	request, err := http.NewRequestWithContext(ctx, method, u.String(), bytes.NewReader(text))
	if err != nil {
		return err
	}
	request.Header = c.header.Clone()
	request.Header.Set("Content-Type", "application/json")
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if text, err = io.ReadAll(io.LimitReader(response.Body, maxAnswer)); err != nil {
		return fmt.Errorf("reading the answer of %s: %w", &c.url, err)
	}
	status, p := response.StatusCode, new(problem)
	answered := fmt.Sprintf("%s answered %d %s", &c.url, status, http.StatusText(status))
	switch json.Unmarshal(text, p); {
	case status == http.StatusOK && json.Unmarshal(text, answer) == nil && complete():
		return nil
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return usage.Wrap(errors.New(answered), credentialsHint)
	case status == http.StatusBadRequest && p.Code == "consumer_required":
		return usage.Errorf("add --consumer NAME", "the service has several consumers; %s", p.Detail)
	case status == http.StatusBadRequest && p.Code == "invalid_request":
		return usage.Wrap(p, "")
	case p.Code == "not_found" && path != "", status == http.StatusConflict && p.Code != "", p.Code == "failed":
		return p
	case status >= 500 || status == http.StatusTooManyRequests:
		return errors.New(answered)
	}
	return usage.Errorf(addressHint, "%s, which is not an answer of the dead-letter API", answered)
}

// list reads all pages.
func (c *Client) list(ctx context.Context, consumer, status string) (all []letter, err error) {
	for after := ""; ; {
		var page struct {
			Consumers []string
			Items     []letter
			Next      string
		}
		query := url.Values{"consumer": {consumer}, "status": {status}, "after": {after}, "limit": {"1000"}}
		err := c.call(ctx, "", query, nil, &page, func() bool { return len(page.Consumers) > 0 && (page.Next == "" || page.Next != after) })
		if all, after = append(all, page.Items...), page.Next; err != nil || after == "" {
			return all, err
		}
	}
}

func (c *Client) get(ctx context.Context, consumer string, id int64) (l letter, err error) {
	err = c.call(ctx, fmt.Sprint(id), url.Values{"consumer": {consumer}}, nil, &l, func() bool { return l.ID == id })
	if p, ok := errors.AsType[*problem](err); ok && p.Code == "not_found" {
		err = usage.Wrap(p, listHint)
	}
	return l, err
}
