package idempotency

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// clientPathHeader keeps the path that the client sent, if the handler saw another. It exists only in a stored request.
const clientPathHeader = "Idempotency-Client-Path"

type resolverKey struct{}

// A resolution travels in the context of a stored request, through the router to the handler.
type resolution struct {
	scope
	idle    time.Duration // how long ago the last lease must have ended
	path    string        // that the handler must see; empty for any
	arrived bool
}

// resend sends an operation's stored request to the router, which sets its path values.
func (m *Middleware[Tx]) resend(ctx context.Context, s scope, idle time.Duration) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v", v)
		}
	}()
	var stored []byte
	if err := driver.QueryRow(ctx, m.db.Pool(), []any{&stored}, selectRequest, s.tenant, s.endpoint, s.key); err != nil || len(stored) == 0 {
		return err // a completed record has no request
	}
	r, err := decodeRequest(stored)
	if err != nil {
		return err
	}
	clientPath := r.Header.Get(clientPathHeader)
	if clientPath != "" {
		// For the outer router. In the inner router, this path may lead to another route, whose handler then sees another path.
		stuck := &resolution{scope: s, idle: idle, path: r.URL.Path}
		if m.deliver(ctx, withPath(r, clientPath), stuck) == nil {
			return nil
		}
		if r, err = decodeRequest(stored); err != nil {
			return err
		}
	}
	return m.deliver(ctx, r, &resolution{scope: s, idle: idle})
}

// deliver returns an error if the request does not reach the middleware.
func (m *Middleware[Tx]) deliver(ctx context.Context, r *http.Request, stuck *resolution) error {
	r.Header.Del(clientPathHeader)
	r.Header.Set(keyHeader, stuck.key)
	ctx = context.WithValue(ctx, resolverKey{}, stuck)
	ctx = context.WithValue(ctx, scopeKey{}, stuck.scope)
	w := &recorder{pending: http.Header{}, limit: m.options.MaxResponseBytes}
	m.options.Routes.ServeHTTP(w, r.WithContext(ctx))
	if !stuck.arrived {
		return fmt.Errorf("the router answered %d without reaching the middleware's handler; Options.Routes must have the route %s and no authentication", w.status, r.URL.EscapedPath())
	}
	return nil
}

// resume is the handler's part of a resolution. The operation keeps its scope, whatever the
// route is called now.
func (op *operation[Tx]) resume(stuck *resolution) {
	if stuck.path != "" && stuck.path != op.request.URL.Path {
		return
	}
	stuck.arrived, op.scope = true, stuck.scope
	ctx, err := op.request.Context(), error(nil)
	if op.body, err = io.ReadAll(op.request.Body); err == nil {
		err = op.takeOver(ctx, stuck.idle)
	}
	if err == nil {
		if stuck.idle >= op.m.options.StuckAfter {
			op.noteAttempt(ctx)
		}
		op.run()
	} else if !errors.Is(err, ErrTakenOver) && ctx.Err() == nil {
		op.log("a stuck operation cannot be resumed", err)
	}
}

// encodeRequest keeps only the headers that describe content, and the trace: any other may be a credential.
// For the same reason it keeps the query that the handler sees, and not the client's.
func encodeRequest(r *http.Request, body []byte) ([]byte, error) {
	kept := http.Request{
		Method: r.Method, URL: r.URL, Host: r.Host, Header: http.Header{"User-Agent": {""}},
		Body: io.NopCloser(bytes.NewReader(body)), ContentLength: int64(len(body)),
	}
	for _, name := range []string{"Content-Type", "Content-Encoding", "Accept", "Accept-Language", "Traceparent"} {
		kept.Header[name] = r.Header[name]
	}
	switch target := targetOf(r); {
	case !strings.HasPrefix(r.URL.Path, "/"): // the stripped prefix ends in a slash, and the rest is no valid target
		kept.URL = &url.URL{Path: target.Path, RawPath: target.RawPath, RawQuery: r.URL.RawQuery}
	case target.Path != r.URL.Path:
		kept.Header.Set(clientPathHeader, target.EscapedPath())
	}
	var encoded bytes.Buffer
	err := kept.Write(&encoded)
	return encoded.Bytes(), err
}

func decodeRequest(stored []byte) (*http.Request, error) {
	return http.ReadRequest(bufio.NewReader(bytes.NewReader(stored)))
}

// withPath changes the path of a request.
func withPath(r *http.Request, escaped string) *http.Request {
	r.URL.Path, _ = url.PathUnescape(escaped) // EscapedPath has written it
	r.URL.RawPath = escaped
	r.RequestURI = r.URL.RequestURI()
	return r
}
