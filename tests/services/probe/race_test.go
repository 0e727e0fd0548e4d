//go:build trials

package probe

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/rfc/probe"
)

// TestRaceIsExposed counts the runs of P-06, with default rounds and waits, that fail a server
// with 200 µs between its look-up and its insert. It is a measurement, so only trials run it.
func TestRaceIsExposed(t *testing.T) {
	const total, workers, gap, jitter = 100, 4, 200 * time.Microsecond, 20 * time.Millisecond
	for _, c := range []struct {
		name string
		config
		atLeast int64
	}{
		{"jitter before the body is read", config{gap: gap, jitterBefore: jitter}, 95},
		// No client can remove this jitter, so the figure is only reported.
		{"jitter after the body is read", config{gap: gap, jitterAfter: jitter}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newServer(t, c.config, "")
			config := newConfig(s.URL, "", probe.Counter{Get: s.URL + "/count?reference={{ref}}"})
			config.Operations, config.Only, config.Waits = config.Operations[:1], []string{"P-06"}, probe.Waits{}
			var failed, inconclusive atomic.Int64
			var group sync.WaitGroup
			for range workers {
				group.Go(func() {
					for range total / workers {
						report, err := probe.Run(t.Context(), config)
						if err != nil {
							t.Error(err)
						} else if testsWith(report.Results, probe.Fail) == "P-06" {
							failed.Add(1)
						} else if testsWith(report.Results, probe.Inconclusive) == "P-06" {
							inconclusive.Add(1)
						}
					}
				})
			}
			group.Wait()
			t.Logf("of %d runs, %d fail P-06 and %d are inconclusive", total, failed.Load(), inconclusive.Load())
			if failed.Load() < c.atLeast {
				t.Errorf("want at least %d failures", c.atLeast)
			}
		})
	}
}
