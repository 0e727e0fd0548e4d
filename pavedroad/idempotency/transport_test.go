package idempotency

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

// A script answers each attempt with its next line: "STATUS [RETRY-AFTER|- [BODY]]", "reset", "cut" or "hang".
// The last line repeats.
type script struct {
	lines    []string
	requests []string
}

func (s *script) RoundTrip(r *http.Request) (*http.Response, error) {
	line := append(strings.Fields(s.lines[min(len(s.requests), len(s.lines)-1)]), "", "")
	s.requests = append(s.requests, r.Header.Get(keyHeader)+" "+readAll(r.Body))
	resp := &http.Response{Header: http.Header{}, Body: io.NopCloser(strings.NewReader(line[2]))}
	resp.StatusCode, _ = strconv.Atoi(line[0])
	resp.Header.Set("Retry-After", strings.Trim(line[1], "-"))
	switch line[0] {
	case "reset":
		return nil, io.EOF
	case "hang":
		<-r.Context().Done()
		return nil, context.Cause(r.Context())
	case "cut":
		resp.StatusCode, resp.Body = 201, io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))
	}
	return resp, nil
}

func send(ctx context.Context, t *testing.T, transport *Transport, key string) string {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://127.0.0.1/", iotest.HalfReader(strings.NewReader("order")))
	must(t, err)
	r.Header.Set(keyHeader, key)
	resp, err := transport.RoundTrip(r)
	if r.Header.Get(keyHeader) != key {
		t.Error("the caller's request was changed")
	}
	if unknown, ok := errors.AsType[*UnknownOutcomeError](err); ok && unknown.Key != "" {
		return fmt.Sprint("unknown ", unknown.StatusCode)
	}
	must(t, err)
	defer resp.Body.Close()
	return strings.TrimSpace(fmt.Sprint(resp.StatusCode, " ", readAll(resp.Body)))
}

func TestTransport(t *testing.T) {
	for _, c := range []struct {
		script, want           string
		attempts               int
		wait, keyAge, deadline time.Duration
	}{
		{script: "201 - done", want: "201 done", attempts: 1},
		{script: "reset; cut; 201", want: "201", attempts: 3},
		{script: "hang; 201", want: "201", attempts: 2, wait: 30 * time.Second},
		{script: "409 5; 429 7; 402", want: "402", attempts: 3, wait: 12 * time.Second},
		{script: `409 - {"code":"idempotency_key_in_progress"}; 201`, want: "201", attempts: 2},
		{script: `409 - {"code":"sold_out"}`, want: `409 {"code":"sold_out"}`, attempts: 1},
		{script: `422 - {"code":"idempotency_key_reused"}`, want: `422 {"code":"idempotency_key_reused"}`, attempts: 1},
		{script: `422 - {"code":"idempotency_key_expired"}`, want: "unknown 422", attempts: 1},
		{script: `410 - {"error":"idempotency_key_expired"}`, want: "unknown 410", attempts: 1},
		{script: "401", want: "401", attempts: 1},
		{script: "reset; 401", want: "unknown 401", attempts: 2},
		{script: "500", want: "unknown 500", attempts: 3},
		{script: "503; reset", want: "unknown 0", attempts: 3},
		{script: "503 99999999999999999999", want: "unknown 503", attempts: 1},
		{script: "503 60", want: "unknown 503", attempts: 1, deadline: time.Minute},
		{script: "hang", want: "unknown 0", attempts: 1, deadline: time.Second, wait: time.Second},
		{script: "503 3600", want: "unknown 503", attempts: 1, keyAge: 70 * time.Hour},
		{script: "201", want: "unknown 0", attempts: 0, keyAge: 71*time.Hour + time.Second},
	} {
		t.Run(c.script, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, key, start := t.Context(), "", time.Now()
				if c.deadline > 0 {
					var cancel func()
					ctx, cancel = context.WithTimeout(ctx, c.deadline)
					defer cancel()
				}
				if c.keyAge > 0 {
					key = keyAged(c.keyAge)
				}
				s := &script{lines: strings.Split(c.script, "; ")}
				got := send(ctx, t, &Transport{Base: s}, key)
				if waited := time.Since(start); got != c.want || len(s.requests) != c.attempts || waited < c.wait || waited > c.wait+time.Second {
					t.Errorf("got %s after %d attempts and %v", got, len(s.requests), waited)
				}
				for _, sent := range s.requests {
					if _, dated := keyTime(sent); !dated || sent != s.requests[0] || !strings.HasPrefix(sent, key) || !strings.HasSuffix(sent, " order") {
						t.Errorf("sent %q", s.requests)
					}
				}
			})
		})
	}
}

func TestRetryBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{lines: []string{"503"}}
		transport := &Transport{Base: s}
		for range 1000 {
			send(t.Context(), t, transport, "")
		}
		if retries := len(s.requests) - 1000; retries < 100 || retries > 110 {
			t.Errorf("1000 failing requests had %d retries, want 10 and a tenth", retries)
		}
		if got := retryAfter(time.Now().Add(time.Minute).UTC().Truncate(time.Second).Format(http.TimeFormat)); got <= 59*time.Second || got > time.Minute {
			t.Errorf("a date in a minute gives %v", got)
		}
	})
}

// A redirect keeps the key, and net/http adds no attempt of its own on a reused connection.
func TestTransportOverHTTP(t *testing.T) {
	var mu sync.Mutex
	keys := map[string]int{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		keys[r.Header.Get(keyHeader)]++
		if readAll(r.Body); r.URL.Path != "/old" {
			panic(http.ErrAbortHandler)
		}
		http.Redirect(w, r, "/new", http.StatusTemporaryRedirect)
	}))
	client := &http.Client{Transport: &Transport{Base: server.Client().Transport, MaxAttempts: 1}}
	_, err := client.Post(server.URL+"/old", "text/plain", strings.NewReader("order"))
	server.Close()
	if unknown, ok := errors.AsType[*UnknownOutcomeError](err); !ok || len(keys) != 1 || keys[unknown.Key] != 2 {
		t.Errorf("got %v; the server saw %v", err, keys)
	}
}
