package probe

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func serve(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func quick(url string, only ...string) Config {
	const ms = time.Millisecond
	return Config{
		Operations: []Operation{{Name: "create", Request: Request{URL: url + "/things", Body: `{"amount":1,"ref":"{{ref}}"}`}}},
		Only:       only, Rounds: 2,
		Waits: Waits{Replay: ms, Sync: ms, Stall: 20 * ms, Poll: ms, Earlier: ms},
	}
}

func run(t *testing.T, config Config) (Report, map[string]Result) {
	t.Helper()
	report, err := Run(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	results := map[string]Result{}
	for _, r := range report.Results {
		results[r.Test] = r
	}
	return report, results
}

// replaying deduplicates by key alone.
func replaying() http.HandlerFunc {
	var mu sync.Mutex
	ids := map[string]int{}
	return func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		key := r.Header.Get(keyHeader)
		if ids[key] == 0 {
			ids[key] = len(ids) + 1
		} else {
			w.Header().Set(markerHeader, "true")
		}
		fmt.Fprintf(w, `{"id":%d}`, ids[key])
	}
}

func TestADefectFailsOnlyItsTests(t *testing.T) {
	var n atomic.Int32
	for name, c := range map[string]struct {
		handler http.HandlerFunc
		want    string
	}{
		"key alone":   {replaying(), "P-00 pass P-10 fail P-13 fail P-01 pass P-01b pass P-02 pass P-03 fail P-06 pass P-16 pass P-22 pass P-22b pass P-21 pass"},
		"key ignored": {func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"id":%d}`, n.Add(1)) }, "P-00 pass P-10 fail P-13 fail P-01 fail P-06 fail P-22 pass P-22b pass"},
		"same answer": {func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{}`) }, "P-00 pass P-10 fail P-13 fail P-03 fail"},
	} {
		config := quick(serve(t, c.handler))
		config.Waits.Stall = 200 * time.Millisecond
		report, _ := run(t, config)
		var got []string
		for _, r := range report.Results {
			if r.Outcome == Pass || r.Outcome == Fail {
				got = append(got, r.Test, string(r.Outcome))
			}
			if r.Outcome == Fail && (len(r.Exchanges) == 0 || r.Curl == "") {
				t.Errorf("%s: %s has no evidence", name, r.Test)
			}
		}
		if strings.Join(got, " ") != c.want || report.Incomplete {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

func TestOnlyADoubleEffectNeedNotRepeat(t *testing.T) {
	for body, want := range map[string]Outcome{`{"id":999}`: Fail, `{"id":4,"extra":1}`: Inconclusive} {
		var n atomic.Int32
		next := replaying()
		_, results := run(t, quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
			switch n.Add(1) {
			case 3:
				fmt.Fprint(w, `{"id":4}`)
			case 4:
				fmt.Fprint(w, body)
			default:
				next(w, r)
			}
		}), "P-01"))
		if got := results["P-01"]; got.Outcome != want {
			t.Errorf("%s: %s: %s", body, got.Outcome, got.Reason)
		}
	}
}

func TestBadTargetsAreInconclusive(t *testing.T) {
	elsewhere := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a redirect was followed") })
	raw := func(text string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			fmt.Fprint(conn, text)
			conn.Close()
		}
	}
	stream := func(chunk int, pause time.Duration) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			for r.Context().Err() == nil {
				w.Write(make([]byte, chunk))
				http.NewResponseController(w).Flush()
				time.Sleep(pause)
			}
		}
	}
	for _, c := range []struct {
		name, reason string
		requests     int32
		handler      http.HandlerFunc
	}{
		{"redirect", "redirects", 1, func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, elsewhere, http.StatusTemporaryRedirect)
		}},
		{"html", "HTML", 1, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>Sign in</html>") }},
		{"hang", "timeout", 1, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }},
		{"drip", "timeout", 1, stream(1, 5*time.Millisecond)},
		{"flood", "endless", 1, stream(1<<20, 0)},
		{"close", "closed", 1, raw("")},
		{"half a body", "closed", 1, raw("HTTP/1.1 201 Created\r\nContent-Length: 9\r\n\r\n{")},
		{"not HTTP", "not HTTP", 1, raw("SSH-2.0\r\n\r\n")},
		{"throttle", "throttles", 4, raw("HTTP/1.1 429 Slow\r\nRetry-After: 0\r\n\r\n")},
		{"long throttle", "throttles", 1, raw("HTTP/1.1 503 Busy\r\nRetry-After: 3600\r\n\r\n")},
		{"gateway", "gateway", 1, raw("HTTP/1.1 502 Bad\r\n\r\n")},
	} {
		for _, healthy := range []int32{0, 2} { // from the start, and after the baseline
			t.Run(fmt.Sprint(c.name, healthy), func(t *testing.T) {
				var n atomic.Int32
				next := replaying()
				config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
					if io.Copy(io.Discard, r.Body); n.Add(1) <= healthy {
						next(w, r)
					} else {
						c.handler(w, r)
					}
				}), "P-01")
				if c.reason == "timeout" {
					t.Parallel()
					config.Waits.Request = 2 * time.Second
				}
				_, results := run(t, config)
				if got := results["P-01"]; got.Outcome != Inconclusive || !strings.Contains(got.Reason, c.reason) || n.Load() != healthy+c.requests {
					t.Errorf("%d requests, %s: %s", n.Load(), got.Outcome, got.Reason)
				}
			})
		}
	}
}

func TestTLS(t *testing.T) {
	server := httptest.NewUnstartedServer(replaying())
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	config := quick(server.URL, "P-06")
	if _, results := run(t, config); results["P-06"].Outcome != Inconclusive || !strings.Contains(results["P-06"].Reason, "TLS") {
		t.Errorf("untrusted: %+v", results["P-06"])
	}
	config.TLS = server.Client().Transport.(*http.Transport).TLSClientConfig
	if _, results := run(t, config); results["P-06"].Outcome != Pass || results["P-06"].Rounds != 2 {
		t.Errorf("trusted: %+v", results["P-06"])
	}
}

func TestClockSkewLeavesExpiryOpen(t *testing.T) {
	next := replaying()
	_, results := run(t, quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Date", time.Now().Add(-5*time.Hour).UTC().Format(http.TimeFormat))
		next(w, r)
	}), "P-13"))
	if got := results["P-13"]; got.Outcome != Inconclusive || !strings.Contains(got.Reason, "clock") {
		t.Errorf("%+v", got)
	}
}

func TestBudgetCoversSetupAndReruns(t *testing.T) {
	for budget := 1; budget < 40; budget += 3 {
		var n atomic.Int32
		next := replaying()
		config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) { n.Add(1); next(w, r) }))
		o := &config.Operations[0]
		o.Setup = []Setup{{Request: o.Request, Capture: map[string]string{"id": "/id"}}}
		o.URL += "/{{fixture.id}}"
		config.MaxEffects = budget
		if report, _ := run(t, config); int(n.Load()) != report.Spent || report.Spent > budget || !report.Incomplete {
			t.Errorf("budget %d: %d requests, %d spent, incomplete %t", budget, n.Load(), report.Spent, report.Incomplete)
		}
	}
}

func TestAStoppedRunSendsNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	report, err := Run(ctx, quick(serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") })))
	if err != nil || !report.Incomplete || report.Results[0].Outcome != Inconclusive {
		t.Errorf("%+v, %v", report, err)
	}
}

func TestReportsHoldNoSecret(t *testing.T) {
	var n atomic.Int32
	config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("Set-Cookie", "s=hunter4")
		w.Header().Set("X-Echo", r.Header.Get("Authorization"))
		json.NewEncoder(w).Encode(map[string]any{"id": n.Add(1), "echo": []any{r.Header, r.RequestURI, string(body)}, "client_secret": "hunter5", "next": "/?password=hunter6"})
	}), "P-01")
	config.Identity = Identity{Header: "Authorization", Prefix: "Bearer ", Secret: "hunter1/+&<", Env: "TOKEN"}
	config.Getenv = func(string) string { return `hunter2 "&` }
	config.Operations[0].URL += "?a={{secret S}}&api_key=hunter3&token=1"
	config.Operations[0].Body = `{"s":"{{secret S}}"}`
	report, results := run(t, config)
	plan, _ := NewPlan(config)
	text, _ := json.Marshal([]any{report, plan})
	if strings.Contains(string(text), "hunter") || !strings.Contains(results["P-01"].Curl, "127.0.0.1") ||
		!strings.Contains(results["P-01"].Curl, `'Authorization: Bearer '"$TOKEN"`) {
		t.Errorf("%s", text)
	}
}
