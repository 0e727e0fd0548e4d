package server

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// Labels take their values from these arrays and the status codes, never from a request's text.
var (
	methods = [...]string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete, "other"}
	buckets = [...]time.Duration{time.Millisecond, 5 * time.Millisecond, 25 * time.Millisecond, 100 * time.Millisecond, 500 * time.Millisecond, 2500 * time.Millisecond, 10 * time.Second}
)

// metrics counts requests by method, without a lock or an allocation.
type metrics [len(methods)]struct {
	statuses  [600]atomic.Uint64
	durations [len(buckets) + 1]atomic.Uint64
	elapsed   atomic.Int64
}

func (m *metrics) observe(method string, status int, elapsed time.Duration) {
	i := slices.Index(methods[:], method)
	if i < 0 {
		i = len(methods) - 1
	}
	bucket, _ := slices.BinarySearch(buckets[:], elapsed)
	m[i].statuses[min(status, len(m[i].statuses)-1)].Add(1)
	m[i].durations[bucket].Add(1)
	m[i].elapsed.Add(int64(elapsed))
}

// write answers in the text format of Prometheus.
func (m *metrics) write(w http.ResponseWriter, c *catalog.Catalog) {
	var out bytes.Buffer
	declare := func(name, kind, help string) string {
		name = "evctl_registry_" + name
		fmt.Fprintf(&out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, kind)
		return name
	}
	subjects, schemas := c.Counts()
	fmt.Fprintln(&out, declare("subjects", "gauge", "Subjects in the registry."), subjects)
	fmt.Fprintln(&out, declare("schemas", "gauge", "Schema ids in the registry."), schemas)
	fmt.Fprintln(&out, declare("last_id", "gauge", "The highest id counter of all contexts."), c.LastGiven())
	health, bit := c.Health(), map[bool]int{true: 1}
	fmt.Fprintln(&out, declare("store_away", "gauge", "1 while the store cannot be read."), bit[health.Away])
	fmt.Fprintln(&out, declare("store_diverged", "gauge", "1 while the store lacks changes that this server knows."), bit[health.Diverged])
	fmt.Fprintln(&out, declare("store_write_failed", "gauge", "1 from a commit that fails until one succeeds."), bit[health.Failing])
	name := declare("requests_total", "counter", "Requests that were answered.")
	for i, method := range methods {
		for status := range m[i].statuses {
			if n := m[i].statuses[status].Load(); n > 0 {
				fmt.Fprintf(&out, "%s{method=%q,status=\"%d\"} %d\n", name, method, status, n)
			}
		}
	}
	name = declare("request_duration_seconds", "histogram", "Time to answer a request.")
	for i, method := range methods {
		var count uint64
		for bucket := range m[i].durations {
			limit := "+Inf"
			if bucket < len(buckets) {
				limit = fmt.Sprint(buckets[bucket].Seconds())
			}
			count += m[i].durations[bucket].Load()
			fmt.Fprintf(&out, "%s_bucket{method=%q,le=%q} %d\n", name, method, limit, count)
		}
		fmt.Fprintf(&out, "%s_sum{method=%q} %g\n", name, method, time.Duration(m[i].elapsed.Load()).Seconds())
		fmt.Fprintf(&out, "%s_count{method=%q} %d\n", name, method, count)
	}
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	w.Write(out.Bytes())
}
