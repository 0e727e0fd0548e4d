package probe

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestARaceHoldsBackTheLastByte(t *testing.T) {
	var begun atomic.Int32
	u, _ := parseURL(strings.Replace(serve(t, func(w http.ResponseWriter, r *http.Request) {
		begun.Add(1)
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s after %d", body, begun.Load())
	}), "127.0.0.1", "localhost", 1))
	lookup := func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("127.0.0.1")}, nil
	}
	m := message{method: "POST", url: u, body: "body"}
	a, b := &exchange{request: m}, &exchange{request: m}
	client{guard: guard{lookup: lookup}, timeout: DefaultTimeout}.do(t.Context(), 2*time.Second, a, b)
	if string(a.body) != "body after 2" || string(b.body) != "body after 2" {
		t.Errorf("got %q (%v) and %q (%v)", a.body, a.err, b.body, b.err)
	}
}

func TestForbiddenIsABusinessErrorOnlyWithACode(t *testing.T) {
	for body, want := range map[string]Outcome{`{"code":"declined"}`: Fail, `Forbidden`: Inconclusive} {
		next := replaying()
		config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
			if r.ContentLength > 2 {
				next(w, r)
				return
			}
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, body)
		}), "P-01", "P-09")
		config.Operations[0].BusinessError = "{}"
		if _, results := run(t, config); results["P-09"].Outcome != want {
			t.Errorf("%s: %+v", body, results["P-09"])
		}
	}
}

func TestAStallHeaderMustStall(t *testing.T) {
	for delay, want := range map[string]Outcome{"0s": Inconclusive, "2s": Pass} {
		next, lock := replaying(), make(chan struct{}, 1)
		config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
			lock <- struct{}{}
			d, _ := time.ParseDuration(r.Header.Get("X-Stall"))
			time.Sleep(d)
			next(w, r)
			<-lock
		}), "P-05")
		config.Operations[0].StallHeader, config.Waits.Stall = map[string]string{"X-Stall": delay}, time.Second
		if _, results := run(t, config); results["P-05"].Outcome != want {
			t.Errorf("%s: %+v", delay, results["P-05"])
		}
	}
}
