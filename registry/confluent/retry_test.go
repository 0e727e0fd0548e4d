package confluent

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

func serve(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func TestRateLimit(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		retryAfter string
		refusals   int64
		min, max   time.Duration // of all pauses
		err        string
	}{
		"no header":          {refusals: 4, min: 11 * time.Second, max: 15 * time.Second},
		"no header, forever": {refusals: 99, min: 11 * time.Second, max: 15 * time.Second, err: "429 Too Many Requests"},
		"invalid header":     {retryAfter: "-1", refusals: 1, min: time.Second / 2, max: time.Second},
		"seconds":            {retryAfter: "15", refusals: 6, min: 90 * time.Second, max: 90 * time.Second},
		"date":               {retryAfter: "Sun, 01 Mar 2026 09:30:40 GMT", refusals: 1, min: 40 * time.Second, max: 40 * time.Second},
		"an hour":            {retryAfter: "3600", refusals: 1, err: "Retry-After asks for 1h0m0s"},
	} {
		var requests atomic.Int64
		url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			if requests.Add(1) <= test.refusals {
				w.Header().Set("Date", "Sun, 01 Mar 2026 09:30:00 GMT")
				w.Header().Set("Retry-After", test.retryAfter)
				w.WriteHeader(http.StatusTooManyRequests)
			}
			io.WriteString(w, `[]`)
		})
		var waited time.Duration
		r, err := openWith(Config{URLs: []string{url}}, func(_ context.Context, d time.Duration) bool { waited += d; return true })
		if err != nil {
			t.Fatal(err)
		}
		if _, err = r.Versions(t.Context(), "orders"); test.err != "" {
			wantError(t, name, err, "orders", test.err)
		} else if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if waited < test.min || waited > test.max {
			t.Errorf("%s: waited %s, want %s to %s", name, waited, test.min, test.max)
		}
	}
}

func TestSleepBeyondTheDeadline(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if sleepWithinDeadline(ctx, time.Hour) || ctx.Err() != nil {
		t.Error("a pause beyond the deadline was started")
	}
}

func TestCutConnection(t *testing.T) {
	t.Parallel()
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		io.WriteString(w, `[1,`)
	})
	_, err := open(t, Config{URLs: []string{url}}).Versions(t.Context(), "orders")
	wantError(t, "cut", err, "orders", "closed the connection")
}
