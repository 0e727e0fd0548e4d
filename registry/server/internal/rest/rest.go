// Package rest serves a catalog over the REST API of Confluent Schema Registry.
//
// It owns routing, content negotiation, request limits and the check of rights on every
// route. The caller authenticates, and passes the result in the request's context.
package rest

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"

	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// Options configure the handler.
type Options struct {
	Version string       // reported by /v1/metadata/version
	Logger  *slog.Logger // receives the cause of each status 500; nil discards it
}

type handler struct {
	catalog *catalog.Catalog
	options Options
	routes  []route
	types   []string // the response types, best first
}

// New returns the API's handler. It must get the path as it was sent: a ServeMux would
// redirect requests for subjects such as "..".
func New(c *catalog.Catalog, o Options) http.Handler {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	h := &handler{catalog: c, options: o, types: []string{typeV1, typeUnversioned, typeJSON}}
	h.routes = h.table()
	return h
}

// encoded is a response body that is written as it is.
type encoded []byte

func (h *handler) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	header := w.Header()
	if id := req.Header["X-Request-Id"]; id != nil {
		header["X-Request-Id"] = id[:1:1]
	}
	best, acceptable := negotiate(req.Header["Accept"], h.types)
	status := http.StatusOK
	body, err := h.answer(w, req, acceptable)
	if err != nil {
		if status, body = h.failure(req, err); status == http.StatusTooManyRequests {
			header.Set("Retry-After", "1")
		}
	} else if body == nil {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	header["Content-Type"] = h.types[best : best+1 : best+1]
	if len(body) > 2048 { // net/http sets the length of a shorter body
		header["Content-Length"] = []string{strconv.Itoa(len(body))}
	}
	w.WriteHeader(status)
	_, _ = w.Write(body) // an error means that the client has left
}

// answer gives back the request's shares before the body is sent, so that a slow client holds up no other.
func (h *handler) answer(w http.ResponseWriter, req *http.Request, acceptable bool) ([]byte, error) {
	r := &request{http: req, writer: w, catalog: h.catalog, visit: catalog.Visit{Context: req.Context()}}
	r.ctx = &r.visit
	defer r.visit.Close()
	body, err := encode(h.dispatch(r, acceptable))
	return body, r.visit.Explain(err)
}

// dispatch refuses a request in the order 404, 405, 415, 406, or answers it.
func (h *handler) dispatch(r *request, acceptable bool) (any, error) {
	serve, err := h.route(r)
	switch method := r.http.Method; {
	case err != nil || serve == nil:
		return nil, err
	case (method == http.MethodPost || method == http.MethodPut) && !readable(r.http.Header.Get("Content-Type")):
		return nil, statusError(http.StatusUnsupportedMediaType)
	case !acceptable:
		return nil, statusError(http.StatusNotAcceptable)
	}
	return serve(r)
}

func (h *handler) failure(req *http.Request, err error) (int, []byte) {
	e, ok := errors.AsType[*catalog.Error](err)
	if !ok {
		e = statusError(http.StatusInternalServerError)
	}
	if e.Status >= http.StatusInternalServerError {
		h.options.Logger.Error("request failed", "method", req.Method, "path", req.URL.EscapedPath(), "error", err)
	}
	body, _ := encode(e, nil) // a number and a string always encode
	return e.Status, body
}

// encode returns the body for a route's result: nil for no content.
func encode(result any, err error) ([]byte, error) {
	if err != nil || result == nil {
		return nil, err
	}
	if body, ok := result.(encoded); ok {
		return body, nil
	}
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	err = enc.Encode(result)
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}

func statusError(status int) *catalog.Error {
	return catalog.Errorf(status, "HTTP %d %s", status, http.StatusText(status))
}
