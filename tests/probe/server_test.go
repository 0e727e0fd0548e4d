package probe

import (
	"compress/gzip"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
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
	gap      time.Duration // between a look-up and a separate insert
	lag      time.Duration // if set, the server answers 202 and writes its row this much later
	unusual  bool          // it answers 303, 410, gzip and problem types, as the standard allows

	// The upper limits of a random delay of each request, before and after its body is read.
	jitterBefore, jitterAfter time.Duration
}

// A server takes orders, and payments through a vendor. Its store survives a restart.
type server struct {
	config
	URL    string
	vendor string
	http   *httptest.Server

	mu      sync.Mutex // guards the rest
	records map[scope]*record
	rows    map[string]int // by the request's reference
	process context.Context
	kill    context.CancelFunc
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
	s := &server{config: c, vendor: vendor, records: map[scope]*record{}, rows: map[string]int{}}
	s.process, s.kill = context.WithCancel(context.Background())
	mux := http.NewServeMux()
	mux.HandleFunc("POST /orders", s.serve)
	mux.HandleFunc("POST /orders/{order}/payments", s.serve)
	mux.HandleFunc("GET /count", func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, s.rows[r.FormValue("reference")])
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
	s.kill()
	s.process, s.kill = context.WithCancel(context.Background())
	if s.defect == recordsInMemory {
		clear(s.records)
	}
	for _, rec := range s.records {
		rec.restarted = true
		if rec.running && s.defect != noLease {
			rec.running, rec.leaseEnd = false, time.Now().Add(lease)
		}
	}
	s.mu.Unlock()
	s.http.CloseClientConnections()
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
	if resp.replayed && s.defect != noMarker && (s.defect != noMarkerOnErrors || resp.status < 400) {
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

// input is the body of an order or a payment.
type input struct {
	Reference string                   `json:"reference"`
	Amount    int                      `json:"amount"`
	Card      string                   `json:"card"`
	Currency  string                   `json:"currency"`
	Payee     struct{ Account string } `json:"payee"`
}

// handle makes the standard's checks in the standard's order.
func (s *server) handle(r *http.Request, body []byte) *response {
	tenant, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "+tokenPrefix)
	if !ok {
		return problem(http.StatusUnauthorized, "unauthenticated")
	}
	key := r.Header.Get("Idempotency-Key")
	if key == "" && s.defect == keyOptional {
		key = rand.Text()
	}
	var in input
	switch {
	case key == "" && s.defect == crashForMissingKey:
		return problem(http.StatusInternalServerError, "internal_error")
	case key == "":
		return problem(http.StatusBadRequest, "idempotency_key_missing")
	case len(key) < 16 || len(key) > 64 || len(r.Header.Values("Idempotency-Key")) > 1,
		len(key) > 36 && s.defect == noLongKeys, len(key) < 32 && s.defect == noShortKeys:
		return problem(http.StatusBadRequest, "idempotency_key_malformed")
	case expired(key) && s.defect != noExpiry:
		return problem(http.StatusUnprocessableEntity, "idempotency_key_expired")
	case json.Unmarshal(body, &in) != nil || in.Currency != "" && in.Currency != "EUR":
		return problem(http.StatusBadRequest, "invalid_body")
	}
	id, path, query, compared := scope{tenant, r.Pattern, key}, r.URL.Path, r.URL.RawQuery, in
	switch s.defect {
	case noTenantInScope:
		id.tenant = ""
	case noEndpointInScope:
		id.endpoint = ""
	case rawPathInScope:
		id.endpoint = r.URL.Path
	case cutKey:
		id.key = key[:min(len(key), 36)]
	case noPathInFingerprint:
		path = ""
	case noQueryInFingerprint:
		query = ""
	case noPayeeInFingerprint:
		compared.Payee.Account = ""
	}
	rec, process, resp := s.claim(r, id, sha256.Sum256(fmt.Appendf(nil, "%s %s %#v", path, query, compared)))
	if resp != nil {
		if resp.replayed && resp.status < 300 && s.defect == replayRunsHandler {
			s.write(in)
		}
		return resp
	}
	resp = s.execute(process, r, id, rec, in)
	if resp.status >= 500 && s.defect == internalErrorStored {
		resp = problem(http.StatusInternalServerError, "internal_error")
	}
	s.finish(process, r, id, rec, resp)
	return resp
}

// expired reports whether a key is a UUIDv7 that is older than the TTL.
func expired(key string) bool {
	if len(key) < 36 || key[14] != '7' {
		return false
	}
	ms, err := strconv.ParseInt(key[:8]+key[9:13], 16, 64)
	return err == nil && time.Since(time.UnixMilli(ms)) > ttl
}

// claim returns the record that the request now owns and the life of its process, or the answer to a duplicate.
func (s *server) claim(r *http.Request, id scope, fingerprint [sha256.Size]byte) (*record, context.Context, *response) {
	if s.defect == processLock {
		lock := &r.Context().Value(replicaKey{}).(*replica).lock
		lock.Lock()
		defer lock.Unlock()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	rec := s.records[id]
	if rec == nil && (s.defect == requestAsKey || s.defect == requestAsKeyUnmarked) {
		for other, equal := range s.records {
			if other.tenant == id.tenant && equal.fingerprint == fingerprint && equal.response != nil {
				replay := *equal.response
				replay.replayed = s.defect == requestAsKey
				return nil, nil, &replay
			}
		}
	}
	if rec != nil && rec.restarted && s.defect == fingerprintsInMemory {
		fingerprint = rec.fingerprint
	}
	switch {
	case rec == nil || s.defect == shortRetention && len(s.records)-rec.number > 10:
		if s.gap > 0 {
			s.mu.Unlock()
			time.Sleep(s.gap)
			s.mu.Lock()
		}
		rec = &record{fingerprint: fingerprint, number: len(s.records)}
		s.records[id] = rec
	case rec.fingerprint != fingerprint && s.defect == conflictForMismatch:
		return nil, nil, problem(http.StatusConflict, "idempotency_key_reused")
	case rec.fingerprint != fingerprint && s.defect == crashForMismatch:
		return nil, nil, problem(http.StatusInternalServerError, "internal_error")
	case rec.fingerprint != fingerprint && s.defect != noFingerprint:
		return nil, nil, problem(http.StatusUnprocessableEntity, "idempotency_key_reused")
	case rec.response != nil:
		replay := *rec.response
		replay.replayed = true
		if s.defect == bodiesInMemory && rec.restarted || s.defect == oldBodiesDropped && len(s.records)-rec.number > 10 {
			replay.body = "{}"
		}
		if s.defect == reserialisedBody {
			var members map[string]any
			json.Unmarshal([]byte(replay.body), &members)
			sorted, _ := json.Marshal(members)
			replay.body = string(sorted)
		}
		return nil, nil, &replay
	case rec.running || time.Now().Before(rec.leaseEnd):
		busy := problem(http.StatusConflict, "idempotency_key_in_progress")
		busy.retryAfter = s.defect != noRetryAfter
		return nil, nil, busy
	}
	rec.running = true
	return rec, s.process, nil
}

// execute writes the row unless an earlier attempt has, and calls the vendor for a payment.
func (s *server) execute(process context.Context, r *http.Request, id scope, rec *record, in input) *response {
	if in.Card == "declined" {
		return problem(http.StatusPaymentRequired, "card_declined")
	}
	var isNew bool
	s.commit(process, func() {
		if isNew = rec.resource == ""; isNew {
			rec.resource = rand.Text()
		}
	})
	if isNew {
		s.write(in)
	}
	time.Sleep(work)
	if s.defect == releaseOnDisconnect && r.Context().Err() != nil {
		return problem(http.StatusServiceUnavailable, "cancelled")
	}
	if r.PathValue("order") != "" {
		if failure := charge(process, s.vendor, s.vendorKey(id, rec), in); failure != nil {
			return failure
		}
	}
	resp := &response{status: http.StatusCreated, body: fmt.Sprintf(`{"id":%q,"reference":%q,"amount":%d}`, rec.resource, in.Reference, in.Amount)}
	if s.lag > 0 {
		resp.status = http.StatusAccepted
	}
	return resp
}

func (s *server) write(in input) {
	insert := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.rows[in.Reference]++
	}
	if s.lag > 0 {
		time.AfterFunc(s.lag, insert)
	} else {
		insert()
	}
}

// finish stores a final response. After a server error, the record waits for a retry to resume it.
func (s *server) finish(process context.Context, r *http.Request, id scope, rec *record, resp *response) {
	s.commit(process, func() {
		rec.running = false
		switch class := resp.status / 100; {
		case class == 4 && s.defect == clientErrorNotStored,
			class == 5 && s.defect == releaseAfterEffect,
			class == 5 && s.defect == releaseOnDisconnect && r.Context().Err() != nil:
			delete(s.records, id)
		case class != 5 || s.defect == serverErrorStored || s.defect == internalErrorStored:
			rec.response = resp
		}
	})
}

// commit changes the store, or ends the handler if its process has been killed.
func (s *server) commit(process context.Context, change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if process.Err() != nil {
		panic(http.ErrAbortHandler)
	}
	change()
}
