package migrate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// A client calls the source or the target. Its transport supplies the address.
type client struct {
	role      string
	transport http.RoundTripper
}

// A statusError is a response other than a success.
type statusError struct {
	status  int
	Code    int    `json:"error_code"`
	Message string `json:"message"`
}

func (e *statusError) Error() string {
	text := fmt.Sprintf("HTTP %d %s", e.status, http.StatusText(e.status))
	if e.Message != "" {
		text += fmt.Sprintf(": %.500s", e.Message)
	}
	if e.status == http.StatusUnauthorized {
		text += " (set EVCTL_REGISTRY_USER and EVCTL_REGISTRY_PASSWORD, or EVCTL_REGISTRY_TOKEN)"
	}
	return text
}

// errMalformed is a success whose body does not fit. The members that fit are decoded.
var errMalformed = errors.New("the response is not that of a Confluent-compatible registry")

// isAbsent reports whether a registry lacks the thing or the route that was asked for.
func isAbsent(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	return ok && slices.Contains([]int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented}, e.status)
}

func unlessAbsent(err error) error {
	if isAbsent(err) {
		return nil
	}
	return err
}

// refusal returns a registry's reason if it rejects a request in a way that no repetition changes.
func refusal(err error) (reason string, ok bool) {
	e, ok := errors.AsType[*statusError](err)
	if !ok || e.status >= http.StatusInternalServerError || e.status == http.StatusTooManyRequests {
		return "", false
	}
	return e.Error(), true
}

func (c client) get(ctx context.Context, path string, out any) error {
	return c.call(ctx, http.MethodGet, path, nil, out)
}

// getOptional leaves out as it is if the thing or the route is absent.
func (c client) getOptional(ctx context.Context, path string, out any) error {
	return unlessAbsent(c.get(ctx, path, out))
}

// call sends in and decodes the response into out. Both may be nil.
func (c client) call(ctx context.Context, method, path string, in, out any) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %s %s: %w", c.role, method, path, err)
		}
	}()
	var body bytes.Buffer
	if in != nil {
		encoder := json.NewEncoder(&body)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(in); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, "http://localhost"+path, &body)
	if err != nil {
		return err
	}
	const mediaType = "application/vnd.schemaregistry.v1+json"
	request.Header = http.Header{"Accept": {mediaType}, "Content-Type": {mediaType}, "User-Agent": {"evctl"}, "Confluent-Accept-Unknown-Properties": {"true"}}
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode >= http.StatusMultipleChoices:
		failure := &statusError{status: response.StatusCode}
		_ = json.Unmarshal(text, failure) // a proxy's page has no message
		return failure
	case out != nil && json.Unmarshal(text, out) != nil:
		return errMalformed
	}
	return nil
}

// inProcess is a transport that calls a handler without a connection.
type inProcess struct{ http.Handler }

func (t inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	w := &recorder{header: http.Header{}, status: http.StatusOK}
	t.ServeHTTP(w, r)
	return &http.Response{StatusCode: w.status, Body: io.NopCloser(&w.Buffer)}, nil
}

type recorder struct {
	bytes.Buffer
	header http.Header
	status int
}

func (w *recorder) Header() http.Header    { return w.header }
func (w *recorder) WriteHeader(status int) { w.status = status }

// segment escapes a name in a path. Karapace reads a plain + as a space.
func segment(name string) string { return strings.ReplaceAll(url.PathEscape(name), "+", "%2B") }

func subjectPath(subject string) string { return "/subjects/" + segment(subject) }

// scopePath returns the path of a config or a mode. The scope "" is the whole registry.
func scopePath(kind, scope string) string {
	if scope == "" {
		return "/" + kind
	}
	return "/" + kind + "/" + segment(scope)
}
