package probe

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

func TestAnUnmarked503IsStoredOnlyIfNewKeysWork(t *testing.T) {
	for outage, want := range map[bool]Outcome{false: Fail, true: Inconclusive} {
		vendor := loopback.Addr(t)
		var mu sync.Mutex
		statuses, down := map[string]int{}, false
		config := quick(serve(t, func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			key := r.Header.Get(keyHeader)
			if down {
				statuses[key] = http.StatusServiceUnavailable
			} else if statuses[key] == 0 {
				response, err := http.Post("http://"+vendor, "", nil)
				if err != nil {
					panic(err)
				}
				response.Body.Close()
				statuses[key], down = response.StatusCode, outage && response.StatusCode != http.StatusOK
			}
			w.WriteHeader(statuses[key])
			fmt.Fprintf(w, `{"id":%q}`, key)
		}), "P-18")
		config.Stub, config.Waits.Grace, config.Operations[0].Lease = vendor, time.Millisecond, time.Millisecond
		if _, results := run(t, config); results["P-18"].Outcome != want {
			t.Errorf("outage %t: %+v", outage, results["P-18"])
		}
	}
}
