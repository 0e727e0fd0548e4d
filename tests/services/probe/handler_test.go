package probe

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// input is the body of an order or a payment.
type input struct {
	Reference string                   `json:"reference"`
	Amount    int                      `json:"amount"`
	Card      string                   `json:"card"`
	Currency  string                   `json:"currency"`
	Payee     struct{ Account string } `json:"payee"`
	Stops     []int                    `json:"stops"`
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
		len(key) > 36 && s.defect == noLongKeys, len(key) < 32 && s.defect == noShortKeys,
		strings.Trim(key, "0123456789abcdef-") != "" && s.defect == hexKeys:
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
	case traceInFingerprint:
		query += r.Header.Get("Traceparent")
	case foldedKey:
		id.key = strings.ToLower(key)
	case foldedValue:
		compared.Payee.Account = strings.ToLower(in.Payee.Account)
	case sortedArrays:
		compared.Stops = slices.Sorted(slices.Values(in.Stops))
	}
	rec, process, resp := s.claim(r, id, sha256.Sum256(fmt.Appendf(nil, "%s %s %#v", path, query, compared)))
	if resp != nil {
		if resp.replayed && resp.status < 300 && s.defect == replayRunsHandler {
			s.write(in)
		} else if resp.replayed && resp.status < 300 && s.defect == replayQueuesEffect {
			s.commit(context.Background(), func() { s.queue = append(s.queue, queued{in.Reference, len(s.records) + 10}) })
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
	if s.sheds && s.arrivals[id] == 0 {
		if s.arrivals[id] = len(s.arrivals) + 1; len(s.arrivals)%4 == 0 {
			return nil, nil, &response{status: http.StatusServiceUnavailable, body: "{}"}
		}
	}
	rec := s.records[id]
	for s.defect == noFingerprintInFlight && rec != nil && rec.running && rec.fingerprint != fingerprint {
		s.mu.Unlock()
		time.Sleep(time.Millisecond)
		if s.mu.Lock(); !rec.running {
			fingerprint = rec.fingerprint
		}
	}
	if rec == nil && s.defect == noTenantInLock {
		for other, held := range s.records {
			if other.key == id.key && held.running {
				return nil, nil, &response{status: http.StatusConflict, body: "{}", retryAfter: true}
			}
		}
	}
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
	case rec == nil || s.defect == shortRetention && len(s.records)-rec.number > 10 || s.defect == boundedStore && len(s.records)-rec.number > 100:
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
		if s.defect == releaseOnConflict {
			delete(s.records, id)
		}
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
	var own record // a restart may change the record itself
	s.commit(process, func() {
		if isNew = rec.resource == ""; isNew {
			rec.resource = rand.Text()
		}
		own = *rec
	})
	if isNew {
		s.write(in)
	}
	time.Sleep(work)
	if s.defect == releaseOnDisconnect && r.Context().Err() != nil {
		return problem(http.StatusServiceUnavailable, "cancelled")
	}
	if r.PathValue("order") != "" {
		if failure := charge(process, s.vendor, s.vendorKey(id, &own), in); failure != nil {
			return failure
		}
	}
	resp := &response{status: http.StatusCreated, body: fmt.Sprintf(`{"id":%q,"reference":%q,"amount":%d}`, own.resource, in.Reference, in.Amount)}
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
