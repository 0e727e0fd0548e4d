package certify

import (
	"testing"
	"time"

	"github.com/evctl/evctl/internal/rfc/probe"
)

func TestASlowBackOffDoesNotPassForRetryAfter(t *testing.T) {
	for name, c := range map[string]struct {
		backOff time.Duration
		obeys   bool
		want    probe.Outcome
	}{
		"quick, and obeys":   {time.Second, true, probe.Pass},
		"quick, and ignores": {time.Second, false, probe.Fail},
		"slow, and ignores":  {retryAfter, false, probe.Inconclusive},
	} {
		h := history{byRequest: map[digest]*operation{}}
		var now time.Time
		for n := range byte(outageStart) {
			_, given := h.add(digest{n}, "key", now)
			if given.succeeds() {
				continue
			}
			now = now.Add(c.backOff)
			if c.obeys {
				now = now.Add(given.wait)
			}
			h.add(digest{n}, "key", now)
		}
		if got, reason := h.retryAfter(); got != c.want {
			t.Errorf("%s: got %s, want %s: %s", name, got, c.want, reason)
		}
	}
}
