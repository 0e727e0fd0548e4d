package access

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evctl/evctl/internal/server/users"
)

func TestPatterns(t *testing.T) {
	for _, c := range []struct {
		pattern, subject string
		want             bool
	}{
		{"*", "", true}, {"*", ":.a:b", true}, {"a", "a", true}, {"a", "ab", false}, {"a", "A", false},
		{"order.*", "order.paid", true}, {"order.*", "orderXpaid", false}, {"order.*", ":.a:order.paid", false}, {"order.*", "", false},
		{":.a:*", ":.a:", true}, {":.a:*", ":.ab:x", false}, {"*-value", "a-value", true}, {"*-value", "a-value2", false},
		{"a*a", "a", false}, {"a*b*b", "ab", false}, {"a*b*c", "aXbYbc", true},
	} {
		ctx := NewContext(t.Context(), "u", Grant{Write, c.pattern})
		if Allowed(ctx, Read, c.subject) != c.want || Allowed(ctx, Write, c.subject) != c.want || Allowed(ctx, Admin, c.subject) {
			t.Errorf("write on %q for %q: want read and write %t, and no admin", c.pattern, c.subject, c.want)
		}
	}
}

const token, secret = "evctl_TOKEN", "correct horse"

// usersFile has ci with a token, ops with a password and host.internal with a certificate.
func usersFile(t testing.TB) string {
	file := filepath.Join(t.TempDir(), "users.yaml")
	hash, _ := users.HashPassword(secret, 10)
	for name, user := range map[string]users.User{
		"ci":            {Token: users.HashToken(token), Write: []string{"order.*"}},
		"ops":           {Password: hash, Admin: []string{"*"}},
		"host.internal": {Read: []string{"*"}},
	} {
		if err := users.Add(file, name, user); err != nil {
			t.Fatal(err)
		}
	}
	return file
}

func newGuard(t testing.TB, o Options) *Guard {
	o.Logger = slog.New(slog.DiscardHandler)
	g, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func basic(name, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+password))
}

func request(method, subject string, headers ...string) *http.Request {
	r := httptest.NewRequest(method, "http://localhost:8081/"+subject, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	return r
}

// send answers with the caller's name. The path is the subject, and every method but GET writes.
func send(g *Guard, r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	g.Serve(&Response{w, http.StatusOK}, r, time.Now(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		right := Write
		if isRead(r) {
			right = Read
		}
		if !Allowed(r.Context(), right, r.URL.Path[1:]) {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		Everywhere(r.Context(), Read) // must not replace the question for the audit log
		io.WriteString(w, Name(r.Context()))
	}))
	return w
}

func TestCredentials(t *testing.T) {
	g := newGuard(t, Options{Users: usersFile(t)})
	for _, c := range [][2]string{
		{basic("ops", "wrong"), ""}, {basic("ops", secret), "ops"}, {basic("ops", secret), "ops"}, {basic("ops", "wrong"), ""}, {basic("ops", ""), ""},
		{"Bearer " + token, "ci"}, {"bearer " + token, "ci"}, {basic("ci", token), "ci"}, {basic("ops", token), ""},
		{"", ""}, {"Bearer", ""}, {"Bearer " + users.HashToken(token), ""}, {"Basic !", ""}, {basic("nobody", secret), ""}, {basic("host.internal", ""), ""},
	} {
		w := send(g, request("GET", "order.paid", "Authorization", c[0]))
		if c[1] != "" && w.Body.String() != c[1] || c[1] == "" && (w.Code != 401 || w.Header().Get("WWW-Authenticate") == "" || !json.Valid(w.Body.Bytes())) {
			t.Errorf("%q: %d %s, want the user %q", c[0], w.Code, w.Body, c[1])
		}
	}
}

func TestCertificates(t *testing.T) {
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: "common"}, DNSNames: []string{"host.internal"}}
	r := request("GET", "a")
	r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}
	g := newGuard(t, Options{Users: usersFile(t)})
	if w := send(g, r); w.Code != 401 {
		t.Errorf("an unverified certificate: %d", w.Code)
	}
	r.TLS.VerifiedChains = [][]*x509.Certificate{{leaf}}
	if listed, open := send(g, r).Body.String(), send(newGuard(t, Options{}), r).Body.String(); listed != "host.internal" || open != "common" {
		t.Errorf("with users %q, without %q", listed, open)
	}
}

func TestBrowsers(t *testing.T) {
	g := newGuard(t, Options{})
	for host, want := range map[string]int{
		"localhost": 200, "LOCALHOST:1": 200, "127.0.0.1:8081": 200, "[::1]:8081": 200, "[::1]": 200,
		"example.com": 403, "localhost.example.com:8081": 403, "127.0.0.1.example.com": 403,
	} {
		r := request("GET", "a")
		r.Host = host
		if got, open := send(g, r).Code, send(newGuard(t, Options{AnyHost: true}), r).Code; got != want || open != 200 {
			t.Errorf("host %s: %d, want %d; with AnyHost %d", host, got, want, open)
		}
	}
	for header, want := range map[[2]string]int{
		{"User-Agent", "client"}: 200, {"Origin", "http://localhost:8081"}: 200, {"Sec-Fetch-Site", "same-origin"}: 200,
		{"Origin", "http://localhost:3000"}: 403, {"Origin", "null"}: 403, {"Sec-Fetch-Site", "cross-site"}: 403, {"Sec-Fetch-Site", "same-site"}: 403,
	} {
		for _, g := range []*Guard{g, newGuard(t, Options{Users: usersFile(t)})} {
			if got := send(g, request("POST", "a", header[0], header[1], "Authorization", basic("ops", secret))).Code; got != want {
				t.Errorf("%s: %d, want %d", header, got, want)
			}
		}
	}
}

func TestRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(t, Options{Users: usersFile(t), RateLimit: 2})
		ci := request("GET", "order.a", "Authorization", "Bearer "+token)
		statuses := []int{send(g, ci).Code, send(g, ci).Code}
		limited := send(g, ci)
		statuses = append(statuses, limited.Code, send(g, request("GET", "a", "Authorization", basic("ops", secret))).Code)
		time.Sleep(time.Second / 2)
		statuses = append(statuses, send(g, ci).Code, send(g, ci).Code)
		if got := fmt.Sprint(statuses, limited.Header()["Retry-After"]); got != "[200 200 429 200 200 429] [1]" {
			t.Error(got)
		}
	})
}

func TestLimiterForgetsIdleKeys(t *testing.T) {
	l, now := newLimiter[int](time.Second, 1), time.Now()
	for i := range 10_000 {
		l.take(i, now.Add(time.Duration(i)*time.Second))
	}
	if len(l.full) > 2000 {
		t.Errorf("%d keys are kept", len(l.full))
	}
}

func tryPassword(g *Guard, password string) int {
	return send(g, request("GET", "a", "Authorization", basic("ops", password))).Code
}

func TestOldPasswordDelaysNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(t, Options{Users: usersFile(t)})
		start := time.Now()
		for range 2 { // before the right password is known, and after
			var clients sync.WaitGroup
			for range 5 * failureBurst {
				clients.Go(func() {
					if got := tryPassword(g, "old"); got != 401 {
						t.Errorf("the old password gets %d", got)
					}
				})
			}
			clients.Wait()
			if got := tryPassword(g, secret); got != 200 || time.Since(start) > 0 {
				t.Errorf("the right password gets %d after %v", got, time.Since(start))
			}
		}
	})
}

func TestGuessingIsSlowAndLocksOutNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(t, Options{Users: usersFile(t)})
		const guesses = 100
		start, statuses := time.Now(), map[int]int{}
		for i := range guesses {
			statuses[tryPassword(g, fmt.Sprint("guess ", i))]++
			if got := tryPassword(g, secret); got != 200 {
				t.Fatalf("after %d guesses the right password gets %d", i+1, got)
			}
		}
		if elapsed := time.Since(start); statuses[429] == 0 || elapsed < (guesses-failureBurst-2)*failureInterval/2 {
			t.Errorf("%d guesses took %v and got %v", guesses, elapsed, statuses)
		}
	})
}

func TestOneHashAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(t, Options{Users: usersFile(t)})
		g.hashing <- struct{}{}
		busy := tryPassword(g, secret)
		<-g.hashing
		free := tryPassword(g, secret)
		g.hashing <- struct{}{}
		if known := tryPassword(g, secret); busy != 429 || free != 200 || known != 200 {
			t.Errorf("while another hash is computed %d, then %d, then without a hash %d", busy, free, known)
		}
	})
}

func TestReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := usersFile(t)
		g := newGuard(t, Options{Users: file})
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go g.Watch(ctx)
		for _, step := range []struct {
			text string
			want int
		}{{"users: [", 200}, {"users: {}", 401}} {
			if err := os.WriteFile(file, []byte(step.text), 0o600); err != nil {
				t.Fatal(err)
			}
			time.Sleep(reloadInterval)
			synctest.Wait()
			if got := send(g, request("GET", "order.a", "Authorization", "Bearer "+token)).Code; got != step.want {
				t.Errorf("after %q: %d, want %d", step.text, got, step.want)
			}
		}
	})
}

func TestAudit(t *testing.T) {
	var log bytes.Buffer
	g := newGuard(t, Options{Users: usersFile(t), Audit: &log})
	send(g, request("GET", "order.a", "Authorization", "Bearer "+token))
	send(g, request("POST", "order.a?token="+token, "Authorization", "Bearer "+token))
	send(g, request("GET", "pay%0Aroll", "Authorization", "Bearer "+token))
	send(g, request("GET", "a", "Authorization", basic("ops", secret+"!")))
	send(g, request("GET", "a", "Authorization", basic(secret, "")))
	send(newGuard(t, Options{Audit: &log}), request("DELETE", "a?permanent=true"))
	var got []string
	for line := range strings.Lines(log.String()) {
		var r auditRecord
		if err := json.Unmarshal([]byte(line), &r); err != nil || strings.Contains(line, token) || strings.Contains(line, secret) {
			t.Errorf("%s: %v", line, err)
		}
		got = append(got, fmt.Sprintf("%s %s %q %d %s %t", r.User, r.Method, r.Subject, r.Status, r.Outcome, r.Permanent))
	}
	want := `ci POST "order.a" 200 ok false|ci GET "pay\nroll" 403 denied false|ops GET "" 401 denied false| GET "" 401 denied false| DELETE "a" 200 ok true`
	if strings.Join(got, "|") != want {
		t.Errorf("got  %s\nwant %s", strings.Join(got, "|"), want)
	}
}

// BenchmarkGuard measures what the guard adds to a read.
func BenchmarkGuard(b *testing.B) {
	for _, c := range [][3]string{{"anonymous"}, {"token", usersFile(b), "Bearer " + token}, {"password", usersFile(b), basic("ops", secret)}} {
		b.Run(c[0], func(b *testing.B) {
			g := newGuard(b, Options{Users: c[1], RateLimit: 1e9, Audit: io.Discard})
			w, r := &Response{httptest.NewRecorder(), http.StatusOK}, request("GET", "a", "Authorization", c[2])
			b.ReportAllocs()
			for b.Loop() {
				g.Serve(w, r, time.Now(), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
			}
		})
	}
}
