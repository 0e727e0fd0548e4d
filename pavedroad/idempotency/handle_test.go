package idempotency

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"time"
)

func testHandle[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	s.named("/{status}", "pay", func(w http.ResponseWriter, r *http.Request) error {
		ctx, has := r.Context(), r.URL.Query().Has
		if point, _ := s.RecoveryPoint(ctx, nil); point == "" && has("checkpoint") {
			s.write(ctx, "before")
			must(f, s.Checkpoint(ctx, "called", nil))
		}
		s.write(ctx, r.PathValue("status"))
		if has("keep") {
			KeepWrites(ctx)
		}
		if status, _ := strconv.Atoi(r.PathValue("status")); status != 0 {
			w.WriteHeader(status)
		}
		if has("error") {
			return io.ErrNoProgress
		}
		return nil
	})
	const failed = "500 internal_error"
	for _, c := range []struct{ target, first, second, effects string }{
		{"/201", "201", "201 replayed", "201"},
		{"/0", failed, failed, ""},
		{"/0?error", failed, failed, ""},
		{"/201?error", failed, failed, ""},
		{"/422?error&keep", failed, failed, ""},
		{"/404?error", "404", "404", ""},
		{"/422", "422", "422 replayed", ""},
		{"/402?keep", "402", "402 replayed", "402"},
		{"/400?keep", "400", "400", ""},
		{"/422?checkpoint", "422", "422 replayed", "before"},
		{"/201?checkpoint&error", unknown, unknown, "before"},
	} {
		key := NewKey()
		s.do(request(c.target, key, "")).want(f, c.first)
		s.do(request(c.target, key, "")).want(f, c.second)
		f.wantEffects(c.effects)
		f.exec("DELETE FROM effects")
	}
	s.do(httptest.NewRequest(http.MethodGet, "/0?error", nil)).want(f, failed)
	s.do(httptest.NewRequest(http.MethodGet, "/404?error", nil)).want(f, "404")
	r := request("/200", NewKey(), "")
	r.Header.Set("Content-Type", "application/grpc-web+proto")
	s.do(r).want(f, "415 protocol_unsupported")
}

func testDeadline[Tx any](f *fixture[Tx]) {
	const lease = time.Second
	s := f.service(Options{Lease: lease})
	s.handle("/steps", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), time.Hour)
		defer cancel()
		for start := time.Now(); time.Since(start) < lease*3/2; time.Sleep(lease / 10) {
			err := s.Checkpoint(ctx, "step", nil)
			if deadline, ok := ctx.Deadline(); err != nil || !ok || time.Until(deadline) > lease || time.Until(deadline) < 0 {
				f.Errorf("after %v: %v, deadline %v", time.Since(start), err, deadline)
			}
		}
		w.WriteHeader(http.StatusCreated)
	})
	s.do(request("/steps", NewKey(), "")).want(f, "201")

	s = f.service(Options{})
	s.handle("/", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("checkpoint") != "" {
			must(f, s.Checkpoint(r.Context(), "called", nil))
		}
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		if <-ctx.Done(); !errors.Is(ctx.Err(), context.DeadlineExceeded) {
			f.Errorf("the context ended with %v", ctx.Err())
		}
		w.WriteHeader(http.StatusUnprocessableEntity)
	})
	for target, want := range map[string]string{"/": timedOut, "/?checkpoint=1": unknown} {
		ctx, cancel := context.WithTimeout(f.Context(), lease)
		s.do(request(target, NewKey(), "").WithContext(ctx)).want(f, want)
		cancel()
	}
	f.want("SELECT count(*) FROM idempotency_keys WHERE response_code = 422", "0")
}

// The module tests runs the frameworks themselves.
type (
	ginWriter  struct{ *httptest.ResponseRecorder }
	echoWriter struct{ http.ResponseWriter }
	wrapper    struct{ http.ResponseWriter }
)

func (ginWriter) WriteHeaderNow()             {}
func (w ginWriter) Status() int               { return w.Code }
func (w ginWriter) Written() bool             { return w.Body.Len() > 0 }
func (echoWriter) Before(func())              {}
func (echoWriter) After(func())               {}
func (w wrapper) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func testFrameworks[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	var direct func()
	s.handle("/", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Etag", "1")
		s.write(r.Context(), "order")
		direct()
	})
	direct = func() {}
	for _, writer := range []func(*httptest.ResponseRecorder) http.ResponseWriter{
		func(w *httptest.ResponseRecorder) http.ResponseWriter { return ginWriter{w} },
		func(w *httptest.ResponseRecorder) http.ResponseWriter { return wrapper{echoWriter{w}} },
	} {
		w := httptest.NewRecorder()
		s.mux.ServeHTTP(writer(w), request("/", NewKey(), ""))
		reply{w}.want(f, "500 internal_error")
	}
	f.wantEffects("")

	for _, status := range []int{http.StatusBadGateway, http.StatusCreated} {
		w := httptest.NewRecorder()
		w.Header().Set("X-Request-Id", "of outer middleware")
		direct = func() {
			w.Header().Set("Location", "/7")
			w.Header().Set("Content-Length", "5")
			w.Header().Set("Content-Encoding", "gzip")
			w.WriteHeader(status)
		}
		s.mux.ServeHTTP(ginWriter{w}, request("/", NewKey(), ""))
		reply{w}.want(f, strconv.Itoa(status))
	}
	f.wantEffects("order")
	f.want("SELECT response_code || ' ' || response_headers FROM idempotency_keys", "201 Etag=1&Location=%2F7")

	w := httptest.NewRecorder()
	s.handle("/aborted", func(_ http.ResponseWriter, r *http.Request) {
		tx, _ := s.Tx(r.Context())
		s.db.In(tx).Exec(r.Context(), "SELECT 1/0")
		w.Code = http.StatusNoContent // noted, and not sent
	})
	s.mux.ServeHTTP(ginWriter{w}, request("/aborted", NewKey(), ""))
	if w.Code != http.StatusServiceUnavailable {
		f.Errorf("a failed commit got %d", w.Code)
	}
}

func testGzip[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	s.handle("/", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		packed := gzip.NewWriter(w)
		io.WriteString(packed, "paid")
		packed.Close()
	})
	key := NewKey()
	s.post(key)
	for accepted, plain := range map[string]bool{"": true, "br, gzip;q=0.0": true, "br, GZIP;q=0.5": false, "gzip": false} {
		r := request("/orders/7", key, "{}")
		r.Header.Set("Accept-Encoding", accepted)
		got := s.do(r).want(f, "200 replayed")
		if (got.Body.String() == "paid") != plain || strings.Contains(got.Header().Get("Content-Encoding"), "gzip") == plain {
			f.Errorf("%q: got %q with %v", accepted, got.Body, got.Header())
		}
	}
}
