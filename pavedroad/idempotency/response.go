package idempotency

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
)

// The codes that a Transport acts on.
const (
	codeInProgress = "idempotency_key_in_progress"
	codeExpired    = "idempotency_key_expired"
)

const codeUnavailable = "idempotency_store_unavailable"

var errResponseTooLarge = errors.New("idempotency: the response exceeds Options.MaxResponseBytes")

type response struct {
	status int
	header http.Header
	body   []byte
}

// final reports whether a response is an operation's outcome. The others say that the
// request was not acted on, or that a retry may succeed.
func final(status int, header http.Header) bool {
	switch status {
	case 409:
		return header.Get("Retry-After") == ""
	case 400, 401, 403, 404, 405, 408, 413, 415, 425, 429, 499:
		return false
	}
	return status < 500
}

// accumulates reports whether send adds a header's values to those that the writer has.
func accumulates(name string) bool { return name == "Set-Cookie" || name == "Vary" }

// send keeps the headers that outer middleware has set, unless the response has its own.
func (r *response) send(w http.ResponseWriter) {
	header := w.Header()
	for name, values := range r.header {
		if accumulates(name) {
			values = append(header[name], values...)
		}
		header[name] = values
	}
	w.WriteHeader(r.status)
	w.Write(r.body) // a client that went away gets the replay
}

// storedHeader leaves out cookies, which are credentials, and what describes one transmission.
func (r *response) storedHeader() string {
	stored := url.Values{}
	for name, values := range r.header {
		switch http.CanonicalHeaderKey(name) {
		case "Set-Cookie", "Date", "Connection", "Keep-Alive", "Transfer-Encoding":
		default:
			stored[name] = values
		}
	}
	return stored.Encode()
}

// readableBy undoes the gzip of a stored response for a request that does not ask for gzip.
func (r *response) readableBy(request *http.Request) *response {
	if r.header.Get("Content-Encoding") != "gzip" || acceptsGzip(request) {
		return r
	}
	if packed, err := gzip.NewReader(bytes.NewReader(r.body)); err == nil {
		if body, err := io.ReadAll(packed); err == nil {
			r.body = body
			r.header.Del("Content-Encoding")
			r.header.Del("Content-Length")
		}
	}
	return r
}

func acceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(strings.Join(r.Header.Values("Accept-Encoding"), ","), ",") {
		if name, parameters, _ := mime.ParseMediaType(coding); name == "gzip" {
			quality, weighted := parameters["q"]
			return !weighted || strings.Trim(quality, "0.") != ""
		}
	}
	return false
}

// A watchedWriter notes whether a response has begun.
type watchedWriter struct {
	http.ResponseWriter
	started bool
}

func (w *watchedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *watchedWriter) WriteHeader(status int) {
	w.started = w.started || status >= 200
	w.ResponseWriter.WriteHeader(status)
}

func (w *watchedWriter) Write(p []byte) (int, error) {
	w.started = true
	return w.ResponseWriter.Write(p)
}

// A recorder holds a handler's response until the commit.
type recorder struct {
	response
	pending  http.Header
	limit    int
	overflow bool
}

func (r *recorder) Header() http.Header { return r.pending }

func (r *recorder) WriteHeader(status int) {
	if status < 100 || status > 999 {
		panic(fmt.Sprintf("invalid status %d", status)) // net/http would, but after the commit
	}
	if r.status == 0 && status >= 200 {
		r.status, r.header = status, r.pending.Clone()
	}
}

func (r *recorder) Write(p []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	if r.overflow = r.overflow || len(r.body)+len(p) > r.limit; r.overflow {
		return 0, errResponseTooLarge
	}
	r.body = append(r.body, p...)
	return len(p), nil
}

// problem is an error in the format of RFC 9457, with a code for programs.
func problem(status int, code, detail string) *response {
	body, _ := json.Marshal(map[string]any{"status": status, "title": http.StatusText(status), "code": code, "detail": detail}) // cannot fail
	header := http.Header{"Content-Type": {"application/problem+json"}}
	if status == http.StatusConflict || status == http.StatusServiceUnavailable {
		header.Set("Retry-After", "1")
	}
	return &response{status, header, append(body, '\n')}
}

func failed() *response {
	return problem(http.StatusInternalServerError, "internal_error", "The request failed and had no effect.")
}

func storeUnavailable() *response {
	return problem(http.StatusServiceUnavailable, codeUnavailable, "The request could not be completed. Retry with the same key.")
}

func malformed(err error) *response {
	return problem(http.StatusBadRequest, "idempotency_key_malformed", "Invalid Idempotency-Key: "+err.Error()+".")
}

func invalidScope() *response {
	return problem(http.StatusBadRequest, "idempotency_scope_invalid", "The tenant id or the path is too long, or is not valid text.")
}

func expired() *response {
	return problem(http.StatusUnprocessableEntity, codeExpired, "The key has expired. Look up the operation's outcome before using a new key.")
}
