package pavedroadprom

import (
	"context"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/meter"
)

type source []pavedroad.Metric

func (s source) Collect(context.Context) []pavedroad.Metric { return s }

func TestSourcesAreJoinedAndSeriesBounded(t *testing.T) {
	var calls, idle meter.Counter
	calls.Add(2, "a\xff")
	for i := range 1500 {
		calls.Add(1, fmt.Sprint(i))
	}
	ages := meter.NewHistogram(1, 10)
	ages.Observe(1)
	ages.Observe(50)
	common := source{calls.Metric("calls_total", "Calls.", "client"), idle.Metric("idle_total", "None.", "client"), ages.Metric("age", "Ages.")}

	registry, w := prometheus.NewPedanticRegistry(), httptest.NewRecorder()
	registry.MustRegister(NewCollector(common, common, source{meter.Gauge("lag", "Lag.", 3)}, source{meter.Gauge("lag", "Lag.", 2)}))
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	for _, line := range []string{`calls_total{client="a?"} 4`, `calls_total{client="other"} 1002`, `idle_total{client=""} 0`,
		`age_bucket{le="1"} 2`, `age_bucket{le="10"} 2`, `age_bucket{le="+Inf"} 4`, `age_sum 102`, `lag 3`} {
		if !strings.Contains(w.Body.String(), "\n"+line+"\n") {
			t.Errorf("the scrape lacks %s", line)
		}
	}
	if n := strings.Count(w.Body.String(), "\ncalls_total"); n != 1001 {
		t.Errorf("%d series, want 1001", n)
	}
}
