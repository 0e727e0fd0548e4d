package journey

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"

	"github.com/rogpeppe/go-internal/testscript"
)

// refunds stands in for a test instance of the Node service of that name. It replays by key and has
// the standard's metrics. Its defects show only at run time: it runs a request with no key, or an expired one.
type refunds struct {
	mu                        sync.Mutex
	records                   map[string]record
	made, replays, mismatches int
}

type record struct{ request, response string }

func serve(ts *testscript.TestScript, _ bool, args []string) {
	service := &refunds{records: map[string]record{}}
	routes := http.NewServeMux()
	routes.HandleFunc("POST /refunds", service.refund)
	routes.HandleFunc("GET /metrics", service.metrics)
	listener := httptest.NewServer(routes)
	ts.Defer(listener.Close)
	ts.Setenv(args[0], listener.URL)
}

func (s *refunds) refund(w http.ResponseWriter, r *http.Request) {
	request, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	key := r.Header.Get("Idempotency-Key")
	first, seen := s.records[key]
	switch {
	case key == "" || !seen:
		s.made++
		first = record{string(request), fmt.Sprintf(`{"id": %d}`, s.made)}
		s.records[key] = first
	case first.request != string(request):
		s.mismatches++
		w.WriteHeader(http.StatusUnprocessableEntity)
		io.WriteString(w, `{"code": "idempotency_key_reused"}`)
		return
	default:
		s.replays++
		w.Header().Set("Idempotent-Replayed", "true")
	}
	w.WriteHeader(http.StatusCreated)
	io.WriteString(w, first.response)
}

func (s *refunds) metrics(w http.ResponseWriter, _ *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	const family = "# TYPE %[1]s %[2]s\n%[1]s %[3]d\n"
	fmt.Fprintf(w, family, "idempotency_replay_total", "counter", s.replays)
	fmt.Fprintf(w, family, "idempotency_fingerprint_mismatch_total", "counter", s.mismatches)
	fmt.Fprintf(w, family, "idempotency_stuck_in_progress", "gauge", 0)
	fmt.Fprintf(w, family, "ops_unknown_outcome_total", "counter", 0)
}
