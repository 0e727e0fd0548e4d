package idempotency

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

func testReplay[Tx any](f *fixture[Tx]) {
	s := f.service(Options{VolatileFields: []string{"sent_at"}})
	s.handle("POST /orders/{shop}", func(w http.ResponseWriter, r *http.Request) {
		id, _ := s.write(r.Context(), "order")
		w.Header()["Link"] = []string{"<a>; rel=x", "<b\xe9>"}
		w.Header().Set("Location", fmt.Sprint("/orders/", id))
		w.Header().Set("Set-Cookie", "session=1")
		w.WriteHeader(http.StatusEarlyHints)
		w.WriteHeader(http.StatusCreated)
		fmt.Fprint(w, "\x00\xff", readAll(r.Body))
	})
	key, body := NewKey(), `{"z": 1, "a": 9007199254740993, "sent_at": 1}`
	first := s.do(request("/orders/7?a=1&b=2", key, body)).want(f, "201")
	if first.Body.String() != "\x00\xff"+body || first.Header().Get("Set-Cookie") == "" {
		f.Errorf("first response: %q, %v", first.Body, first.Header())
	}
	s.do(request("/orders/7?a=1&b=2", key, `{"z": 1, "a": 9007199254740992}`)).want(f, reused)
	s.do(request("/orders/8?a=1&b=2", key, body)).want(f, reused)
	s.do(request("/orders/7?a=1&b=3", key, body)).want(f, reused)

	again := s.do(request("/orders/7?b=2&a=1", `"`+key+`"`, `{"sent_at":2,"a":9007199254740993,"z":1}`)).want(f, "201 replayed")
	first.Header().Del("Set-Cookie")
	again.Header().Del(replayedHeader)
	if again.Body.String() != first.Body.String() || !reflect.DeepEqual(again.Header(), first.Header()) {
		f.Errorf("replayed %q with %v, want %q with %v", again.Body, again.Header(), first.Body, first.Header())
	}
	f.wantEffects("order")
	if got := s.Metrics(); got != (Metrics{Replays: 1, FingerprintMismatches: 3}) {
		f.Errorf("got %+v", got)
	}
}

func testScope[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	derived := map[string]bool{}
	for _, pattern := range []string{"POST /orders/{shop}", "/refunds"} {
		s.handle(pattern, func(_ http.ResponseWriter, r *http.Request) { derived[DerivedKey(r.Context(), "charge")] = true })
	}
	key := strings.Repeat("k", 64)
	s.post(key).want(f, "200")
	s.post(key[:63]+"x").want(f, "200")
	s.do(request("/refunds", key, "{}")).want(f, "200")
	r := request("/refunds", key, "{}")
	r.Method = http.MethodDelete
	s.do(r).want(f, "200")
	r = request("/orders/7", key, "{}")
	r.Header.Set("Authorization", "secret-other")
	s.do(r).want(f, "200")
	s.post(key).want(f, "200 replayed")
	if len(derived) != 5 {
		f.Errorf("five operations derived %v", derived)
	}
	f.want("SELECT string_agg(DISTINCT endpoint, ', ') FROM idempotency_keys", "DELETE /refunds, POST /orders/{shop}, POST /refunds")
}

func testRefusals[Tx any](f *fixture[Tx]) {
	s := f.service(Options{MaxRequestBytes: 4}).local(nil)
	const missing, malformed = "400 idempotency_key_missing", "400 idempotency_key_malformed"
	s.post(" ").want(f, missing)
	s.post("short").want(f, malformed)
	s.post(keyAged(-time.Hour)).want(f, malformed)
	s.post(keyAged(73*time.Hour)).want(f, tooOld)
	s.post(keyAged(73*time.Hour)+":charge").want(f, tooOld)
	key := keyAged(71 * time.Hour)
	edited := func(edit func(*http.Request)) reply {
		r := request("/", key, "{}")
		edit(r)
		return s.do(r)
	}
	edited(func(r *http.Request) { r.Header.Del(keyHeader) }).want(f, missing)
	edited(func(r *http.Request) { r.Header.Add(keyHeader, key) }).want(f, malformed)
	edited(func(r *http.Request) { r.Header.Del("Authorization") }).want(f, "401 unauthenticated")
	edited(func(r *http.Request) { r.Body = io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF)) }).want(f, "400 request_incomplete")
	edited(func(r *http.Request) { r.Method = http.MethodGet }).want(f, "500") // reaches the handler, which gets no transaction
	s.do(request("/", key, "12345")).want(f, "413 request_too_large")
	f.want("SELECT count(*) FROM idempotency_keys", "0")

	s.do(request("/", key, "1234")).want(f, "201")
	s.post(keyAged(-2*time.Second)).want(f, "201")
	f.wantEffects("order order")
}

func testStatuses[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	s.handle("POST /{status}", func(w http.ResponseWriter, r *http.Request) {
		if point, _ := s.RecoveryPoint(r.Context(), nil); point == "" && r.FormValue("checkpoint") != "" {
			must(f, s.Checkpoint(r.Context(), "called", nil))
		}
		s.write(r.Context(), r.PathValue("status"))
		if r.FormValue("retry") != "" {
			w.Header().Set("Retry-After", "5")
		}
		status, _ := strconv.Atoi(r.PathValue("status"))
		w.WriteHeader(status)
	})
	twice := func(target, first, second string) {
		key := NewKey()
		s.do(request(target, key, "")).want(f, first)
		s.do(request(target, key, "")).want(f, second)
	}
	for _, status := range strings.Fields("400 401 403 404 405 408 413 415 425 429 499 500 503") {
		twice("/"+status, status, status)
	}
	twice("/409?retry=1", "409 retry", "409 retry")
	f.want("SELECT count(*) FROM idempotency_keys", "0")
	for _, status := range strings.Fields("400 401 429 500") {
		twice("/"+status+"?checkpoint=1", unknown, unknown)
	}
	f.want("SELECT count(*) FROM idempotency_keys WHERE status = 'in_progress' AND version = 2", "4")
	for _, status := range strings.Fields("204 303 402 409 422") {
		twice("/"+status, status, status+" replayed")
		twice("/"+status+"?checkpoint=1", status, status+" replayed")
	}
	f.wantEffects("204 204 303 303 402 402 409 409 422 422")
}

func testFailedStatement[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	s.handle("POST /{status}", func(w http.ResponseWriter, r *http.Request) {
		ctx := r.Context()
		if r.FormValue("checkpoint") != "" {
			s.write(ctx, "kept")
			s.Checkpoint(ctx, "called", nil)
		}
		id, _ := s.write(ctx, "lost")
		tx, _ := s.Tx(ctx)
		s.db.In(tx).Exec(ctx, "INSERT INTO effects VALUES ($1, 'duplicate')", id)
		status, _ := strconv.Atoi(r.PathValue("status"))
		w.WriteHeader(status)
	})
	for _, target := range []string{"/409", "/409?checkpoint=1"} {
		key := NewKey()
		s.do(request(target, key, "")).want(f, "409")
		s.do(request(target, key, "")).want(f, "409 replayed")
	}
	s.do(request("/201", NewKey(), "")).want(f, noStore)
	f.wantEffects("kept")
}

func testHandlerFaults[Tx any](f *fixture[Tx]) {
	s := f.serviceAt(f.url, 1, Options{MaxResponseBytes: 4})
	var fault func(http.ResponseWriter)
	s.handle("/", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("checkpoint") != "" {
			s.Checkpoint(r.Context(), "called", nil)
		}
		s.write(r.Context(), "order")
		w.Write([]byte("1234"))
		fault(w)
	})
	key, resumed := NewKey(), NewKey()
	for _, fault = range []func(http.ResponseWriter){
		func(http.ResponseWriter) { panic("broken handler") },
		func(w http.ResponseWriter) { w.Write([]byte("5")) },
		func(w http.ResponseWriter) { w.WriteHeader(7) },
	} {
		s.post(key).want(f, "500 internal_error")
		s.do(request("/?checkpoint=1", resumed, "")).want(f, unknown)
	}
	f.wantEffects("")
	if !s.logs.contains("broken handler") || !s.logs.contains("MaxResponseBytes") {
		f.Errorf("the log lacks the causes: %s", &s.logs.text)
	}
	fault = func(http.ResponseWriter) {}
	s.post(key).want(f, "200")
	s.do(request("/?checkpoint=1", resumed, "")).want(f, "200")
	f.wantEffects("order order")
}

func testMisuse[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	var leaked context.Context
	s.handle("/commits", func(_ http.ResponseWriter, r *http.Request) {
		leaked = r.Context()
		s.write(leaked, "order")
		tx, _ := s.Tx(leaked)
		s.db.In(tx).Commit(leaked)
	})
	s.handle("/ignores", func(_ http.ResponseWriter, r *http.Request) {
		s.write(r.Context(), "lost")
		s.Checkpoint(r.Context(), "called", func() {}) // not JSON
	})
	key := NewKey()
	s.do(request("/commits", key, "")).want(f, "200")
	s.do(request("/commits", key, "")).want(f, "200 replayed")
	s.do(request("/ignores", key, "")).want(f, noStore)
	f.wantEffects("order")
	if _, err := s.Tx(leaked); !errors.Is(err, errFinished) {
		f.Errorf("Tx after the handler: %v", err)
	}

	silent := f.service(Options{Lease: time.Second})
	silent.handle("/", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	silent.post(key).want(f, timedOut)
}

func testPruning[Tx any](f *fixture[Tx]) {
	s := f.service(Options{}).local(nil).phased(func(*http.Request, string) error { return io.EOF })
	const opaque, recent, stuck = "opaque-key-pruned", "opaque-key-recent", "opaque-key-stuck"
	post := func(key string) reply { return s.do(request("/", key, "")) }
	post(NewKey()).want(f, "201")
	post(opaque).want(f, "201")
	s.post(stuck).want(f, unknown)
	f.exec(`INSERT INTO idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, status, key_has_time, expires_at)
		SELECT 't', 'e', n::text, '', 'completed', true, now() FROM generate_series(1, 2500) n`)
	f.exec("UPDATE idempotency_keys SET expires_at = now() - interval '25 hours'")
	post(recent).want(f, "201")
	post(NewKey()).want(f, "201")
	f.exec("UPDATE idempotency_keys SET expires_at = now() - interval '23 hours' WHERE expires_at > now()")

	must(f, s.prune(f.Context()))
	f.want("SELECT string_agg(concat_ws(' ', status, key_has_time, response_code), ', ' ORDER BY idem_key) FROM idempotency_keys",
		"completed t 201, expired f, completed f 201, in_progress f")
	post(opaque).want(f, tooOld)
	post(recent).want(f, tooOld)
	s.post(stuck).want(f, tooOld)
	f.want("SELECT count(*) FROM effects", "5")
}

func TestNewRefusesBadOptions(t *testing.T) {
	tenant := func(*http.Request) string { return "acme" }
	for _, options := range []Options{{}, {Tenant: tenant, Lease: -1}, {Tenant: tenant, MaxResponseBytes: -1}} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("accepted %+v", options)
				}
			}()
			New(openSQL(t, "host=127.0.0.1", 1), options) // opens no connection
		}()
	}
}
