package serve

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// The limits of an HTTP request.
const (
	maxHeaderBytes  = 64 << 10
	minBodyLimit    = 8 << 20
	maxBatchRecords = 1000
)

// bodyLimit leaves room for the largest event in base64.
func (o Options) bodyLimit() int64 { return max(minBodyLimit, 2*int64(o.MaxBytes)) }

// A batchVerdict is the response to a batch.
type batchVerdict struct {
	Valid    bool           `json:"valid"` // all records are valid
	Verdicts []fieldVerdict `json:"verdicts"`
}

func (s *server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /v1/validate", s.withBody(s.postRecord))
	mux.Handle("POST /v1/validate/batch", s.withBody(s.postBatch))
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, http.StatusOK, s.health())
	})
	if s.options.Metrics != nil {
		mux.Handle("GET /metrics", s.options.Metrics)
	}
	return mux
}

// withBody reads the whole body of a request for handle, or refuses the request.
func (s *server) withBody(handle func(w http.ResponseWriter, query string, body []byte)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		// A browser on this machine would let any site reach a loopback address.
		if r.Header.Get("Origin") != "" {
			respondError(w, http.StatusForbidden, errors.New("requests from web pages are not allowed: remove the Origin header"))
			return
		}
		encoding := cmp.Or(r.Header.Get("Content-Encoding"), "identity")
		if !strings.EqualFold(encoding, "identity") {
			respondError(w, http.StatusUnsupportedMediaType, fmt.Errorf("content encoding %q is not supported: send the body uncompressed", encoding))
			return
		}
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, s.options.bodyLimit()))
		if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
			io.Copy(io.Discard, r.Body) // many clients read no response until they have sent the whole body
			respondError(w, http.StatusRequestEntityTooLarge, fmt.Errorf("the body exceeds the limit of %d bytes: send fewer or smaller records", tooLarge.Limit))
			return
		}
		if err != nil {
			respondError(w, http.StatusBadRequest, fmt.Errorf("read the body: %w", err))
			return
		}
		handle(w, r.URL.RawQuery, body)
	}
}

func (s *server) postRecord(w http.ResponseWriter, query string, body []byte) {
	r, err := parseRecord(query, body)
	if err != nil {
		respondError(w, http.StatusBadRequest, err)
		return
	}
	result := s.check(r)
	respond(w, statusOf(result.Valid), result)
}

func (s *server) postBatch(w http.ResponseWriter, query string, body []byte) {
	if query != "" {
		respondError(w, http.StatusBadRequest, errors.New("a batch takes no query parameters: put the topic, the key and the headers into each record"))
		return
	}
	records, err := parseBatch(body)
	if errors.Is(err, batchSizeError{}) {
		respondError(w, http.StatusRequestEntityTooLarge, err)
		return
	}
	if err != nil {
		respondError(w, http.StatusBadRequest, err)
		return
	}
	result := batchVerdict{Valid: true, Verdicts: make([]fieldVerdict, len(records))}
	for i, r := range records {
		result.Verdicts[i] = s.check(r)
		result.Valid = result.Valid && result.Verdicts[i].Valid
	}
	respond(w, statusOf(result.Valid), result)
}

// statusOf keeps a client that reads only the status from passing an invalid record.
func statusOf(valid bool) int {
	if valid {
		return http.StatusOK
	}
	return http.StatusUnprocessableEntity
}

func respondError(w http.ResponseWriter, status int, err error) {
	respond(w, status, Verdict{Error: err.Error()})
}

func respond(w http.ResponseWriter, status int, value any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	encode(w, value) // an error means that the client is gone
}
