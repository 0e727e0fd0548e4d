// Package httpguard provides HTTP middleware that rejects requests whose body is not a
// valid event.
//
// Wrap the routes that accept events with [New], or with [NewBatch] for several events
// per request. The response to an invalid event is a problem document (RFC 9457) that
// lists the violations. A valid event goes to the next handler, which can read the
// whole body. The validator's mode applies: in mode Observe, no event is rejected.
//
// A body is read as the value of a Kafka record, so it may have a wire header.
// If the validator accepts CloudEvents, a request may be one in structured, batched or
// binary mode.
//
// The middleware does not decode a Content-Encoding, authenticate clients or set
// timeouts. Use other middleware and the fields of http.Server for those.
package httpguard

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
)

// New returns middleware that validates each request body as a producer's event. It
// buffers at most the validator's MaxBytes of a body.
func New(v *envelope.Validator) func(http.Handler) http.Handler { return NewForTopic(v, "") }

// NewForTopic is like New, for a route whose records go to one topic. The topic's entry in
// envelope.Options.Topics applies. An empty body is no tombstone.
func NewForTopic(v *envelope.Validator, topic string) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			event, err := read(r, int64(v.MaxBytes())+1)
			if err != nil {
				answer(w, unreadable(err))
				return
			}
			if err := v.ValidateForTopic(envelope.Writer(), topic, recordHeaders(v, r.Header), event); err != nil {
				answer(w, refused(err))
				return
			}
			next.ServeHTTP(w, again(r, event))
		})
	}
}

// recordHeaders returns the attributes of a CloudEvent in binary mode, or nil.
func recordHeaders(v *envelope.Validator, header http.Header) []envelope.Header {
	if !isBinary(v, header) {
		return nil
	}
	headers := []envelope.Header{{Key: "content-type", Value: []byte(header.Get("Content-Type"))}}
	for key := range header {
		if strings.HasPrefix(key, "Ce-") {
			headers = append(headers, envelope.Header{Key: key, Value: []byte(attribute(key, header.Get(key)))})
		}
	}
	return headers
}

// isBinary reports whether a request is a CloudEvent in binary mode, and v accepts those.
func isBinary(v *envelope.Validator, header http.Header) bool {
	return v.AcceptsCloudEvents() && (header.Get("Ce-Specversion") != "" || header.Get("Ce-Id") != "" && header.Get("Ce-Type") != "") &&
		!strings.HasPrefix(strings.ToLower(header.Get("Content-Type")), "application/cloudevents")
}

// attribute removes the percent-encoding of the CloudEvents HTTP binding. Not all SDKs
// apply it, so a URI keeps the escapes that it needs.
func attribute(key, value string) string {
	decoded, err := url.PathUnescape(value)
	if err != nil {
		return value
	}
	if u, err := url.Parse(decoded); err == nil && decoded != value && (key == "Ce-Source" || key == "Ce-Dataschema") {
		return u.String()
	}
	return decoded
}

// prompt bounds, in bytes, what is allocated for a body before it has come.
const prompt = 1 << 16

// read returns the body, at most so many bytes of it.
func read(r *http.Request, limit int64) ([]byte, error) {
	var body bytes.Buffer
	if n := r.ContentLength; n > 0 {
		body.Grow(int(min(n, prompt)) + bytes.MinRead) // the latter is asked for to find the end
	}
	_, err := body.ReadFrom(io.LimitReader(r.Body, limit))
	return body.Bytes(), err
}

// again returns the request with its body in front of what is left of it.
func again(r *http.Request, body []byte) *http.Request {
	fresh := r.WithContext(r.Context())
	fresh.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(body), r.Body), r.Body}
	return fresh
}

// maxListed bounds the violations that an answer lists.
const maxListed = 100

// A Problem is the response to a rejected request. Its media type is
// application/problem+json.
type Problem struct {
	Type       string               `json:"type"` // InvalidEvent, or about:blank if the request body could not be read
	Title      string               `json:"title"`
	Status     int                  `json:"status"` // 400: not JSON, 413: too large, else 422
	Detail     string               `json:"detail,omitempty"`
	Violations []envelope.Violation `json:"violations,omitempty"` // the first hundred, by position
	Events     []Faults             `json:"events,omitempty"`     // for a batch: the invalid events, 100 violations at most
}

// InvalidEvent is the Type of a Problem that is caused by an invalid event. The URL is only an
// identifier, which clients compare; docs/reference/validator.md describes the problem.
const InvalidEvent = "https://github.com/evctl/evctl/blob/main/docs/guides/producers.md#relays"

func unreadable(err error) Problem {
	p := Problem{Type: "about:blank", Status: http.StatusBadRequest, Detail: "the request body could not be read"}
	var large *http.MaxBytesError
	if errors.As(err, &large) {
		p.Status = http.StatusRequestEntityTooLarge
	}
	p.Title = http.StatusText(p.Status)
	return p
}

func refused(err error) Problem {
	var invalid *envelope.InvalidError
	if !errors.As(err, &invalid) {
		return Problem{Type: "about:blank", Title: "The event could not be validated", Status: http.StatusInternalServerError}
	}
	p := Problem{Type: InvalidEvent, Title: "Invalid event", Status: http.StatusUnprocessableEntity}
	switch rule, _ := invalid.First(); rule {
	case rules.EventJSON.ID:
		p.Status = http.StatusBadRequest
	case rules.EventSize.ID:
		p.Status = http.StatusRequestEntityTooLarge
	}
	p.Violations = invalid.Violations()
	p.Detail = p.Violations[0].Message
	p.Violations = p.Violations[:min(len(p.Violations), maxListed)]
	return p
}

func answer(w http.ResponseWriter, p Problem) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(p.Status)
	json.NewEncoder(w).Encode(p) // an error means that the client is gone
}
