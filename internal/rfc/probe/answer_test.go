package probe

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

// Frameworks such as Express render a middleware's refusal as an HTML page.
func TestAnHTMLRefusalIsJudgedUnlessAProxyCouldSendIt(t *testing.T) {
	for status, want := range map[int]string{
		409: "got 409, not 422", 417: "got 417, not 422", 422: "got 422 without the error code idempotency_key_reused",
		400: "with HTML", 403: "with HTML", 500: "the service fails with 500 and an HTML error page",
	} {
		next, lengths := replaying(), map[string]int64{}
		config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
			key := r.Header.Get(keyHeader)
			if first, used := lengths[key]; used && first != r.ContentLength {
				w.WriteHeader(status)
				fmt.Fprint(w, "<!DOCTYPE html><pre>Error</pre>")
				return
			}
			lengths[key] = r.ContentLength
			next(w, r)
		}), "P-03")
		config.Operations[0].Body = `{"amount":9}` // the changed body is longer
		_, results := run(t, config)
		if got := results["P-03"]; !strings.Contains(got.Reason, want) || (got.Outcome == Fail) == strings.Contains(want, "HTML") {
			t.Errorf("%d: %s: %s", status, got.Outcome, got.Reason)
		}
	}
}

func TestAMissingCredentialIsNamed(t *testing.T) {
	config := quick(serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	for secret, want := range map[string]string{"": "TOKEN is not set", "hunter1": "refuses the credentials"} {
		config.Identity = Identity{Secret: secret, Env: "TOKEN"}
		if _, results := run(t, config); !strings.Contains(results["P-00"].Reason, want) {
			t.Errorf("%q: %s", secret, results["P-00"].Reason)
		}
	}
}

func TestADeclineThatBecomesA503IsNotCalledThrottling(t *testing.T) {
	vendor, next := loopback.Addr(t), replaying()
	config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
		response, err := http.Post("http://"+vendor, "", nil)
		if err != nil {
			panic(err)
		}
		if response.Body.Close(); response.StatusCode != http.StatusOK {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		next(w, r)
	}), "P-09")
	config.Stub = vendor
	if _, results := run(t, config); results["P-09"].Outcome != Inconclusive || !strings.Contains(results["P-09"].Reason, "declined with 402") {
		t.Errorf("%+v", results["P-09"])
	}
}
