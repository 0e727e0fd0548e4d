// Package certify tests a client against the standard. A [Server] stands in for a service,
// fails some attempts, and judges the client's keys and retries.
package certify

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

const (
	maxBodyBytes = 1 << 20
	maxRequests  = 2000
)

// A Server is the handler that a client calls. It keeps keys, and digests of requests, but no other header.
type Server struct {
	arrived chan struct{}
	full    chan struct{}

	mu       sync.Mutex
	progress func(line string)
	received int // requests of any method
	history  history
}

// NewServer returns a server that reports the faults that it injects to progress.
func NewServer(progress func(line string)) *Server {
	return &Server{
		progress: progress,
		arrived:  make(chan struct{}, 1),
		full:     make(chan struct{}),
		history:  history{byRequest: map[digest]*operation{}},
	}
}

// Arrived receives after a request that may have an effect.
func (s *Server) Arrived() <-chan struct{} { return s.arrived }

// Full is closed when the client has sent too many requests.
func (s *Server) Full() <-chan struct{} { return s.full }

// Doubt records why the server has not seen all of the client's behaviour. No check passes afterwards.
func (s *Server) Doubt(reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history.doubt = reason
}

// Finish judges the requests so far. A request that is still running reports no progress afterwards.
func (s *Server) Finish() Report {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.progress = func(string) {}
	return s.history.report()
}

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	if !s.admit() {
		w.WriteHeader(http.StatusGone)
		return
	}
	switch r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace:
		fmt.Fprint(w, `{"status":"ok"}`)
		return
	}
	select {
	case s.arrived <- struct{}{}:
	default:
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBodyBytes))
	if err != nil {
		s.Doubt("a body was incomplete, or larger than 1 MiB")
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	s.record(digestOf(r, body), keyOf(r)).write(w)
}

// admit counts a request, and reports whether it is within the limit.
func (s *Server) admit() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.received++
	if s.received == maxRequests+1 {
		s.history.doubt = fmt.Sprintf("the client sent more than %d requests", maxRequests)
		close(s.full)
	}
	return s.received <= maxRequests
}

func (s *Server) record(request digest, key string) answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	op, given := s.history.add(request, key, time.Now())
	isFirstAttempt := len(op.attempts) == 1
	if isFirstAttempt && !given.succeeds() && op.number <= outageStart {
		s.progress(fmt.Sprintf("operation %d: %s", op.number, given.cause))
	}
	return given
}

// A digest identifies an operation by its request. The key is no part of it.
type digest [sha256.Size]byte

func digestOf(r *http.Request, body []byte) digest {
	if canonical, err := jsondoc.Canonical(body); err == nil {
		body = canonical
	}
	return sha256.Sum256(fmt.Appendf(nil, "%s %s\n%s", r.Method, r.URL.RequestURI(), body))
}

// keyOf returns the key, which may be bare or a string of RFC 8941. The values of a repeated header are joined by commas.
func keyOf(r *http.Request) string {
	key := strings.Join(r.Header.Values("Idempotency-Key"), ",")
	if unquoted, err := strconv.Unquote(key); err == nil {
		return unquoted
	}
	return key
}
