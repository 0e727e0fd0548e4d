package probe

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

type stubMode int

const (
	accept       stubMode = iota
	stall                 // acts, then holds the answer until the mode changes
	failAfterAct          // acts, then answers 503
	decline               // answers 402
)

// A vendorCall is a request with side effects that the service sent to the stub.
type vendorCall struct{ endpoint, key string }

// A stub stands in for the vendor that the service calls. It accepts any path and deduplicates by key.
type stub struct {
	server *http.Server

	mu       sync.Mutex
	mode     stubMode
	released chan struct{} // closed when the mode changes
	arrived  chan struct{} // receives for each stalled call
	left     chan struct{} // receives when the service closes a stalled call
	calls    []vendorCall
	ids      map[string]string
}

func startStub(address string) (*stub, error) {
	if !strings.Contains(address, ":") {
		address = ":" + address
	}
	if strings.HasPrefix(address, ":") {
		address = "127.0.0.1" + address
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("the vendor stub cannot listen: %w", err)
	}
	s := &stub{ids: map[string]string{}, released: make(chan struct{})}
	s.server = &http.Server{Handler: s, ReadHeaderTimeout: 10 * time.Second}
	go s.server.Serve(listener) // returns when the server is closed
	return s, nil
}

// set changes the mode and releases stalled calls. The channel receives when a call stalls. A nil stub does nothing.
func (s *stub) set(mode stubMode) <-chan struct{} {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.released)
	s.mode, s.released, s.arrived = mode, make(chan struct{}), make(chan struct{}, 1)
	s.left = make(chan struct{}, 1)
	return s.arrived
}

// abandoned receives when the service closes a call that has stalled since the last set.
func (s *stub) abandoned() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.left
}

// take returns the calls since the last take.
func (s *stub) take() []vendorCall {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	calls := s.calls
	s.calls = nil
	return calls
}

func (s *stub) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, io.LimitReader(r.Body, maxResponseBytes)) // the server notices a closed connection only after the body
	w.Header().Set("Content-Type", "application/json")
	if r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodOptions {
		fmt.Fprint(w, `{"status":"ok"}`)
		return
	}
	key := cmp.Or(r.Header.Get(keyHeader), r.Header.Get("X-Idempotency-Key"), r.Header.Get("PayPal-Request-Id"))
	s.mu.Lock()
	s.calls = append(s.calls, vendorCall{r.Method + " " + r.URL.Path, key})
	id, known := s.ids[key]
	if !known || key == "" {
		id = "stub_" + uuid4()
		s.ids[key] = id
	}
	mode, released, arrived, left := s.mode, s.released, s.arrived, s.left
	s.mu.Unlock()

	switch mode {
	case failAfterAct:
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"code":"unavailable"}`)
		return
	case decline:
		w.WriteHeader(http.StatusPaymentRequired)
		fmt.Fprint(w, `{"code":"card_declined"}`)
		return
	case stall:
		signal(arrived)
		select {
		case <-released:
		case <-r.Context().Done():
			signal(left)
		}
	}
	fmt.Fprintf(w, `{"id":%q,"status":"succeeded"}`, id)
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// vendorEffects counts the calls on which a vendor that deduplicates by key acts.
func vendorEffects(calls []vendorCall) (n int) {
	for i, call := range calls {
		if call.key == "" || !slices.ContainsFunc(calls[:i], func(c vendorCall) bool { return c.key == call.key }) {
			n++
		}
	}
	return n
}
