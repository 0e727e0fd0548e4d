package probe

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/rfc/refusal"
)

const markerHeader = "Idempotent-Replayed"

// ok also takes a 303, with which a service points to the resource that it created.
func (e *exchange) ok() bool {
	return e.err == nil && (e.status/100 == 2 || e.status == http.StatusSeeOther)
}

func (e *exchange) refused() bool { return e.err == nil && e.status/100 == 4 }

func (e *exchange) throttled() bool {
	return e.err == nil && (e.status == http.StatusTooManyRequests || e.status == http.StatusServiceUnavailable)
}

// codes returns the error codes that a body carries.
func codes(document any) (found []string) {
	object, _ := document.(map[string]any)
	for _, name := range refusal.Carriers() {
		if code := refusal.CodeOf(scalar(object, "/"+name)); code != "" && len(code) <= 80 { // a longer one is a message
			found = append(found, code)
		} else if object[name] != nil {
			found = append(found, codes(object[name])...)
		}
	}
	return found
}

func (e *exchange) has(code string) bool { return slices.Contains(codes(decode(e.body)), code) }

// code returns the first error code of a failure, or "".
func (e *exchange) code() string {
	if e.ok() {
		return ""
	}
	return cmp.Or(codes(decode(e.body))...)
}

func (e *exchange) String() string {
	return strings.TrimSpace(strconv.Itoa(e.status) + " " + e.code())
}

// marker returns the name of the header that marks a replay, in any spelling, or "".
func (e *exchange) marker() (found string) {
	for name := range e.header {
		value := strings.ToLower(e.header.Get(name))
		marks := containsAny(name, "replay") && (value == "true" || value == "1") ||
			containsAny(name, "idempoten") && slices.Contains([]string{"true", "hit", "replay", "replayed", "cached"}, value)
		if marks && found != markerHeader && (name == markerHeader || name > found) {
			found = name
		}
	}
	return found
}

// retryAfter reads the header Retry-After as seconds or as a date.
func (e *exchange) retryAfter() (time.Duration, bool) {
	value := e.header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	at, err := http.ParseTime(value)
	return time.Until(at), err == nil
}

// unreadable says why the answer cannot be judged, or returns "".
func (e *exchange) unreadable() string {
	switch {
	case e.err != nil:
		return e.err.Error()
	case e.status == http.StatusSeeOther:
		return ""
	case e.status/100 == 3:
		return fmt.Sprintf("the target redirects with %d, and the probe follows no redirect", e.status)
	case e.status == http.StatusConflict || e.status == http.StatusExpectationFailed || e.status == http.StatusUnprocessableEntity:
		return "" // a proxy has no cause for these, so HTML is the error page of the service's framework
	case containsAny(e.header.Get("Content-Type"), "html") && len(e.body) > 0 && !json.Valid(e.body) && (e.ok() || bytes.Contains(e.body, []byte("<"))),
		containsAny(string(e.body[:min(len(e.body), 16)]), "<html", "<!doctype html"):
		if e.status == http.StatusInternalServerError {
			return "the service fails with 500 and an HTML error page; its log has the cause"
		}
		return fmt.Sprintf("the target answers %d with HTML, as a proxy or a login page does", e.status)
	}
	return ""
}

// environmental says how the environment could explain the answer, or returns "".
func (e *exchange) environmental() string {
	switch {
	case e.throttled():
		return fmt.Sprintf("the target throttles or is unavailable (%s)", e)
	case e.unreadable() != "":
		return e.unreadable()
	case e.status == http.StatusUnauthorized || e.status == http.StatusForbidden || e.status == http.StatusProxyAuthRequired:
		return fmt.Sprintf("the target refuses the credentials (%s)", e)
	case e.status == http.StatusRequestTimeout || e.status == http.StatusBadGateway || e.status == http.StatusGatewayTimeout:
		return fmt.Sprintf("a gateway or a timeout answered (%s)", e)
	}
	return ""
}

// id returns the id of the created resource, or "". Without a pointer, it takes the ids that the request did not supply.
func (e *exchange) id(pointer string) string {
	document := decode(e.body)
	if pointer != "" {
		return scalar(document, pointer)
	}
	if id := cmp.Or(scalar(document, "/id"), e.header.Get("Location")); id != "" {
		return id
	}
	var ids []string
	sent := decode([]byte(e.request.body))
	for _, p := range leaves(document, "") {
		id := scalar(document, p)
		supplied := id == scalar(sent, p) || slices.Contains(strings.Split(e.request.url.Path, "/"), id)
		if strings.Count(p, "/") == 1 && namesID(p) && !supplied && !containsAny(p, "request", "trace", "span", "correlation") {
			ids = append(ids, id)
		}
	}
	return strings.Join(ids, " ")
}

// sameBody ignores the layout of JSON, which only P-01 judges.
func sameBody(a, b *exchange) bool {
	document := decode(a.body)
	return bytes.Equal(a.body, b.body) || document != nil && reflect.DeepEqual(document, decode(b.body))
}

// difference says how a replay differs from the first response, or returns "".
func difference(first, replay *exchange) string {
	switch {
	case first.status != replay.status:
		return fmt.Sprintf("its status is %d, not %d", replay.status, first.status)
	case !sameBody(first, replay):
		return "its body has other content"
	case !bytes.Equal(first.body, replay.body):
		return "its body is the same JSON in other bytes"
	}
	for _, name := range []string{"Content-Type", "Location", "ETag", "Link", "Content-Language"} {
		if !slices.Equal(first.header.Values(name), replay.header.Values(name)) {
			return fmt.Sprintf("its header %s is %q, not %q", name, replay.header.Get(name), first.header.Get(name))
		}
	}
	return ""
}
