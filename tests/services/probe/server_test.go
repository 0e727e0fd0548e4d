package probe

import (
	"compress/gzip"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const (
	ttl   = 72 * time.Hour
	lease = 500 * time.Millisecond
	work  = 20 * time.Millisecond  // of a handler, after its write
	lag   = 400 * time.Millisecond // of accepted work

	// A bearer token is the tenant's name after this prefix.
	tokenPrefix = "s3cr3t-t0ken-"
)

// A config describes a server. The zero value is one replica that follows the standard.
type config struct {
	defect   defect
	replicas int
	omit     []string      // tests that are not run
	gap      time.Duration // between a look-up and a separate insert
	lag      time.Duration // if set, the server answers 202 and writes its row this much later
	unusual  bool          // it answers 303, 410, gzip and problem types, as the standard allows
	unmarked bool          // a replay lacks the recommended header
	sheds    bool          // every fourth new key gets one 503, before any effect

	// The upper limits of a random delay of each request, before and after its body is read.
	jitterBefore, jitterAfter time.Duration
}

// A server takes orders, and payments through a vendor. Its store survives a restart.
type server struct {
	config
	URL    string
	vendor string
	http   *httptest.Server

	mu       sync.Mutex // guards the rest
	records  map[scope]*record
	rows     map[string]int // by the request's reference
	queue    []queued       // effects that wait for ten further records
	arrivals map[scope]int  // the place of each key in the order of first requests
	process  context.Context
	kill     context.CancelFunc
}

type queued struct {
	reference string
	due       int // a number of records
}

type scope struct{ tenant, endpoint, key string }

type record struct {
	fingerprint [sha256.Size]byte
	resource    string    // the recovery point: the id of the row that has been written
	running     bool      // a live handler renews the lease
	leaseEnd    time.Time // of a handler that was killed
	response    *response
	number      int  // the number of records when this one was made
	restarted   bool // the record is older than the process
}

type response struct {
	status     int
	body       string
	retryAfter bool
	replayed   bool
}

func problem(status int, code string) *response {
	return &response{
		status:     status,
		body:       fmt.Sprintf(`{"status":%d,"code":%q,"instance":"urn:request:%s"}`, status, code, rand.Text()),
		retryAfter: status == http.StatusServiceUnavailable,
	}
}

// A replica holds what is not shared between the processes of a service.
type replica struct{ lock sync.Mutex }

type replicaKey struct{}

// newServer starts a server on loopback. Its replicas take connections in turn.
func newServer(t *testing.T, c config, vendor string) *server {
	s := &server{config: c, vendor: vendor, records: map[scope]*record{}, rows: map[string]int{}, arrivals: map[scope]int{}}
	s.process, s.kill = context.WithCancel(context.Background())
	mux := http.NewServeMux()
	mux.HandleFunc("POST /orders", s.serve)
	mux.HandleFunc("POST /orders/{order}/payments", s.serve)
	mux.HandleFunc("GET /count", func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		reference := r.FormValue("reference")
		n := s.rows[reference]
		for _, q := range s.queue {
			if q.reference == reference && q.due <= len(s.records) {
				n++
			}
		}
		fmt.Fprint(w, n)
	})
	replicas := make([]replica, max(c.replicas, 1))
	var connections atomic.Int64
	s.http = httptest.NewUnstartedServer(mux)
	s.http.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, replicaKey{}, &replicas[int(connections.Add(1))%len(replicas)])
	}
	s.http.Start()
	s.URL = s.http.URL
	t.Cleanup(func() {
		s.restart()
		s.http.Close()
	})
	return s
}

// restart kills the running handlers, which neither write nor answer afterwards.
func (s *server) restart() {
	s.mu.Lock()
	if s.defect == noLease || s.defect == effectBeforeRecord { // these show only if a handler is running
		for end := time.Now().Add(time.Second); !s.hasWritten() && time.Now().Before(end); s.mu.Lock() {
			s.mu.Unlock()
			time.Sleep(time.Millisecond)
		}
	}
	s.kill()
	s.process, s.kill = context.WithCancel(context.Background())
	if s.defect == recordsInMemory {
		clear(s.records)
	}
	for _, rec := range s.records {
		rec.restarted = true
		if rec.running && s.defect == effectBeforeRecord {
			rec.resource = ""
		}
		if rec.running && s.defect != noLease {
			rec.running, rec.leaseEnd = false, time.Now().Add(lease)
		}
	}
	s.mu.Unlock()
	s.http.CloseClientConnections()
}

// hasWritten reports whether a live handler is between its write and its answer.
func (s *server) hasWritten() bool {
	for _, rec := range s.records {
		if rec.running && !rec.restarted && rec.resource != "" {
			return true
		}
	}
	return false
}

func (s *server) serve(w http.ResponseWriter, r *http.Request) {
	time.Sleep(mathrand.N(s.jitterBefore + 1))
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	time.Sleep(mathrand.N(s.jitterAfter + 1))
	resp := s.handle(r, body)
	w.Header().Set("Content-Type", "application/json")
	if resp.status >= 400 {
		w.Header().Set("Content-Type", "application/problem+json")
	}
	w.Header().Set("X-Request-Id", rand.Text())
	if resp.retryAfter {
		w.Header().Set("Retry-After", "1")
	}
	if resp.replayed && !s.unmarked && (s.defect != noMarkerOnErrors || resp.status < 400) {
		w.Header().Set("Idempotent-Replayed", "true")
	}
	if s.unusual {
		writeUnusually(w, resp)
		return
	}
	w.WriteHeader(resp.status)
	io.WriteString(w, resp.body)
}

func writeUnusually(w http.ResponseWriter, resp *response) {
	status := resp.status
	if status == http.StatusCreated {
		status = http.StatusSeeOther
	} else if strings.Contains(resp.body, "key_expired") {
		status = http.StatusGone
	}
	w.Header().Set("Content-Encoding", "gzip")
	w.WriteHeader(status)
	packed := gzip.NewWriter(w)
	defer packed.Close()
	strings.NewReplacer(`"code":"`, `"type":"https://example.com/problems/`, "idempotency_key_in_progress", "busy").WriteString(packed, resp.body)
}
