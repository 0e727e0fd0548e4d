package probe

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/evctl/evctl/internal/rfc/refusal"
)

// sorting reads each array as a set and each number as a float. It refuses an amount above the limit.
func sorting(limit float64, echoes bool) http.HandlerFunc {
	var mu sync.Mutex
	requests := map[string]string{}
	return func(w http.ResponseWriter, r *http.Request) {
		var in struct {
			Amount float64
			Tags   []string
			Stops  []int
		}
		json.NewDecoder(r.Body).Decode(&in)
		slices.Sort(in.Tags)
		slices.Sort(in.Stops)
		mu.Lock()
		defer mu.Unlock()
		key, request := r.Header.Get(keyHeader), fmt.Sprint(in)
		switch first, used := requests[key]; {
		case in.Amount > limit:
			w.WriteHeader(http.StatusBadRequest)
			return
		case used && first != request:
			w.WriteHeader(http.StatusUnprocessableEntity)
			fmt.Fprintf(w, `{"code":%q}`, refusal.ReusedCode)
			return
		}
		if requests[key] = request; !echoes {
			in.Amount = 0
		}
		fmt.Fprintf(w, `{"id":%q,"amount":%.0f}`, key, in.Amount)
	}
}

func TestWhatAFingerprintMayIgnore(t *testing.T) {
	for name, c := range map[string]struct {
		test, body, volatile string
		handler              http.HandlerFunc
		want                 Outcome
	}{
		"the order of numbers":     {"P-03", `{"stops":[1,5]}`, "/none", sorting(9, false), Fail},
		"a declared set":           {"P-03", `{"stops":[1,5]}`, "/stops/order", sorting(9, false), Pass},
		"the order of strings":     {"P-03", `{"tags":["a","x"]}`, "/none", sorting(9, false), Inconclusive},
		"a large integer":          {"P-03b", `{"amount":1}`, "/none", sorting(1e18, false), Skipped},
		"one that is refused":      {"P-03b", `{"amount":1}`, "/none", sorting(9, false), Skipped},
		"one that is seen rounded": {"P-03b", `{"amount":1}`, "/none", sorting(1e18, true), Skipped},
		"a quantity":               {"P-03b", `{"quantity":1}`, "/none", sorting(1e18, false), Skipped},
		"no marker":                {"P-02", `{}`, "/none", sorting(9, false), Skipped},
	} {
		config := quick(serve(t, c.handler), c.test)
		config.Operations[0].Body, config.Operations[0].Volatile = c.body, []string{c.volatile}
		if _, results := run(t, config); results[c.test].Outcome != c.want {
			t.Errorf("%s: %s: %s", name, results[c.test].Outcome, results[c.test].Reason)
		}
	}
}
