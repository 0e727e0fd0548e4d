package idempotencyprom_test

import (
	"fmt"
	"log"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/idempotency/idempotencyprom"
)

func ExampleNewCollector() {
	metrics := func() idempotency.Metrics { // in a service: m.Metrics
		return idempotency.Metrics{Replays: 1, FingerprintMismatches: 2, StuckInProgress: 3, UnknownOutcomes: 4}
	}
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(idempotencyprom.NewCollector(metrics))

	families, err := registry.Gather()
	if err != nil {
		log.Fatal(err)
	}
	for _, f := range families {
		sample := f.GetMetric()[0]
		fmt.Println(f.GetName(), f.GetType(), sample.GetCounter().GetValue()+sample.GetGauge().GetValue())
	}
	// Output:
	// idempotency_fingerprint_mismatch_total COUNTER 2
	// idempotency_replay_total COUNTER 1
	// idempotency_stuck_in_progress GAUGE 3
	// ops_unknown_outcome_total COUNTER 4
}
