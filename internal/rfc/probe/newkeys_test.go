package probe

import (
	"fmt"
	"io"
	"net/http"
	"sync"
	"testing"
)

func TestOnlyADeclaredFormatExcusesARefusedKey(t *testing.T) {
	uuids := func(key string) bool { return len(key) == 36 && key[14] == '7' }
	short := func(key string) bool { return len(key) <= 36 }
	for name, c := range map[string]struct {
		takes        func(string) bool
		status       int
		uuid, opaque bool
		want         Outcome
	}{
		"UUIDs, declared":        {uuids, 400, true, false, Skipped},
		"UUIDs, not declared":    {uuids, 400, false, false, Inconclusive},
		"UUIDs, declared opaque": {uuids, 400, false, true, Fail},
		"a limit":                {short, 400, false, false, Fail},
		"a narrow column":        {short, 500, true, false, Fail},
	} {
		next := replaying()
		config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
			if c.takes(r.Header.Get(keyHeader)) {
				next(w, r)
			} else {
				w.WriteHeader(c.status)
			}
		}), "P-22")
		config.Operations[0].UUIDKeys, config.Operations[0].OpaqueKeys = c.uuid, c.opaque
		if _, results := run(t, config); results["P-22"].Outcome != c.want {
			t.Errorf("%s: %s: %s", name, results["P-22"].Outcome, results["P-22"].Reason)
		}
	}
}

func TestAnEqualRequestWithANewKey(t *testing.T) {
	for _, c := range []struct {
		method, path string
		first, again int
		want         Outcome
	}{
		{"POST", "", 201, 201, Fail},
		{"POST", "", 201, 409, Pass},
		{"POST", "", 201, 200, Pass},
		{"POST", "", 201, 500, Inconclusive},
		{"POST", "", 200, 200, Inconclusive},
		{"POST", "/{{ref}}/cancel", 200, 200, Pass},
		{"PUT", "", 201, 201, Pass},
	} {
		var mu sync.Mutex
		ids := map[string]int{}
		config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			mu.Lock()
			defer mu.Unlock()
			status := c.again
			if ids[string(body)] == 0 {
				ids[string(body)], status = len(ids)+1, c.first
			}
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"id":%d}`, ids[string(body)])
		}), "P-22b")
		config.Operations[0].Method = c.method
		config.Operations[0].URL += c.path
		if _, results := run(t, config); results["P-22b"].Outcome != c.want {
			t.Errorf("%v: %s: %s", c, results["P-22b"].Outcome, results["P-22b"].Reason)
		}
	}
}
