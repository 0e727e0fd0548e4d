package confluent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/internal/heartbeat"
	"github.com/evctl/evctl/internal/oauth"
	"github.com/evctl/evctl/internal/sleep"
)

// Limits of one request.
const (
	maxAnswer = 32 << 20        // bytes of a response
	maxWait   = 2 * time.Minute // all pauses together

	minTries   = 3 // and at least two for every address
	firstPause = 200 * time.Millisecond
	maxPause   = 20 * time.Second

	// After a 429. Rate limits count per second or longer, so the pauses start there.
	rateLimitTries = 5
	rateLimitPause = time.Second
	scheduledTries = 10 // if the 429 has Retry-After
)

// retrying sends a request to the registry's addresses in turn until one
// answers. Every request of this package is idempotent.
type retrying struct {
	inner   http.RoundTripper
	bases   []*url.URL
	timeout time.Duration
	sleep   func(context.Context, time.Duration) bool
	good    atomic.Int64 // index of the address that answered last
}

// RoundTrip implements http.RoundTripper. Bodies of answers are read whole.
func (r *retrying) RoundTrip(req *http.Request) (*http.Response, error) {
	start := int(r.good.Load())
	var waited time.Duration
	for try := 0; ; try++ {
		at := (start + try) % len(r.bases)
		resp, err := r.attempt(req, r.bases[at])
		if err == nil && !temporary(resp.StatusCode) {
			r.good.Store(int64(at))
			return resp, nil
		}
		pause, tries := backoff(resp, try, len(r.bases))
		if try+1 >= tries || permanent(err) {
			return resp, err
		}
		if waited += pause; waited > maxWait || !r.sleep(req.Context(), pause) {
			if _, ok := retryAfter(resp); ok {
				return nil, fmt.Errorf("HTTP %d %s: Retry-After asks for %s, which exceeds the time limit", resp.StatusCode, http.StatusText(resp.StatusCode), pause.Round(time.Second))
			}
			return resp, err
		}
	}
}

// permanent reports whether another attempt would fail in the same way.
func permanent(err error) bool {
	var token *oauth.Error
	return errors.Is(err, errAnswer) || errors.As(err, &token) && !token.Temporary
}

// attempt asks one address. The answer no longer depends on the connection.
func (r *retrying) attempt(req *http.Request, base *url.URL) (*http.Response, error) {
	ctx, cancel := context.WithTimeoutCause(req.Context(), r.timeout, fmt.Errorf("%s did not respond within %s", base.Host, r.timeout))
	defer cancel()
	out := req.Clone(ctx)
	path := strings.ReplaceAll(req.URL.EscapedPath(), "+", "%2B") // Karapace reads a plain + as a space
	target, err := url.Parse(strings.TrimSuffix(base.String(), "/") + path)
	if err != nil {
		return nil, err
	}
	target.RawQuery = req.URL.RawQuery
	out.URL, out.Host = target, target.Host
	resp, err := r.inner.RoundTrip(out)
	var token *oauth.Error
	switch {
	case err == nil:
		heartbeat.Beat(ctx)
		return resp, nil
	case errors.As(err, &token): // names the token endpoint
	case ctx.Err() != nil && req.Context().Err() == nil:
		return nil, context.Cause(ctx)
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return nil, fmt.Errorf("%s closed the connection before the response was complete", base.Host)
	}
	return nil, err
}

// errAnswer is an answer that another try would not change.
var errAnswer = errors.New("not a schema registry response")

func readBody(resp *http.Response) ([]byte, error) {
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer+1))
	switch {
	case err != nil:
		return nil, err
	case len(text) > maxAnswer:
		return nil, fmt.Errorf("%w: size exceeds the limit of %d bytes", errAnswer, maxAnswer)
	case resp.StatusCode/100 == 3:
		target, err := url.Parse(resp.Header.Get("Location"))
		if err != nil {
			target = &url.URL{}
		}
		target.User, target.RawQuery, target.Fragment = nil, "", "" // they may hold secrets
		return nil, fmt.Errorf("%w: got a redirect to %s", errAnswer, oneLine(target.String()))
	case resp.StatusCode/100 == 2 && isHTML(resp, text):
		return nil, fmt.Errorf("%w: got an HTML page; check the registry URL", errAnswer)
	}
	return text, nil
}

func isHTML(resp *http.Response, text []byte) bool {
	return strings.Contains(resp.Header.Get("Content-Type"), "html") || bytes.HasPrefix(bytes.TrimSpace(text), []byte("<"))
}

// temporary reports whether a status asks to come back later.
func temporary(status int) bool {
	return status == http.StatusRequestTimeout || status == http.StatusTooManyRequests || status/100 == 5
}

// backoff returns the pause after a failed try, and the number of tries that this kind
// of failure gets. The pause is what the server asks for, or else doubles, with jitter.
// After a failure other than a rate limit, an untried address is tried at once.
func backoff(resp *http.Response, try, addresses int) (pause time.Duration, tries int) {
	limited := resp != nil && resp.StatusCode == http.StatusTooManyRequests
	asked, scheduled := retryAfter(resp)
	first, tries := firstPause, max(minTries, 2*addresses)
	switch {
	case limited && scheduled:
		return asked, max(tries, scheduledTries)
	case limited:
		first, tries = rateLimitPause, max(tries, rateLimitTries)
	case try+1 < addresses:
		return 0, tries
	case scheduled:
		return asked, tries
	}
	limit := min(first<<min(try, 10), maxPause)
	return limit - rand.N(limit/4), tries
}

// retryAfter reads the Retry-After header, which is a number of seconds or a date.
func retryAfter(resp *http.Response) (time.Duration, bool) {
	if resp == nil {
		return 0, false
	}
	text := resp.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	at, err := http.ParseTime(text)
	if err != nil {
		return 0, false
	}
	now, err := http.ParseTime(resp.Header.Get("Date")) // the server's clock may differ from ours
	if err != nil {
		now = time.Now()
	}
	return min(max(at.Sub(now), 0), math.MaxUint32*time.Second), true
}

// sleepWithinDeadline waits, unless the context would end before.
func sleepWithinDeadline(ctx context.Context, d time.Duration) bool {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < d {
		return false
	}
	return sleep.For(ctx, d)
}
