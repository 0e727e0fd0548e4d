package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/metrics"
)

// Obs002 asks that the metrics are what their names say.
var Obs002 = evctl.Rule{
	ID:       "rfc/obs-002",
	Severity: evctl.Warning,
	Aliases:  []string{"OBS-002"},
	Doc: `A required metric has the wrong type, or its name ends in _total twice.

Dashboards and alerts across the organization query these names. ` + "`rate()`" + ` of a gauge and the raw value of a counter give
misleading numbers. A name that ends in ` + "`_total_total`" + `, because an exporter appended the suffix again, matches no query.

Make the ` + "`_total`" + ` metrics counters and ` + "`idempotency_stuck_in_progress`" + ` a gauge. ` + "`ops_unknown_outcome_total`" + ` can be
either. With the ` + "`age_bucket`" + ` label it counts the operations that are currently open, and the value must be able to
decrease, so a counter with that label is a warning.

- Clause: OBS-002, INFERRED ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#metrics))
- Inputs: metrics in the Prometheus text format, Go code
- Confidence: exact`,
}

func checkObs002(s *target, v *verdict.Sheet) {
	families, basis := s.Metrics.Value, verdict.Declared
	if s.Spec.Metrics.File == "" {
		basis = verdict.Read // from the code, or else by the probe
		if registered := registeredMetrics(s); registered != nil {
			families = registered
		}
	}
	if families == nil && s.Spec.Metrics.File == "" && onlyAnswersReads(s) {
		v.NotApplicable(s.Position("spec", "metrics"), "the service has no mutating operations")
		return
	}
	if families == nil && !verdict.Need(v, s.Metrics, s.Position("spec", "metrics")) {
		v.View(Obs001.ID)
		return
	}
	for _, name := range metrics.Required() {
		v.On(name, s.MoneyMoving())
		f, ok := metrics.Find(families, name)
		if !ok {
			v.NotApplicable(s.Position("spec", "metrics"), "the metric is missing; see OBS-001")
			continue
		}
		typed(v, name, f, basis)
	}
}

func typed(v *verdict.Sheet, name string, f metrics.Family, basis verdict.Basis) {
	want := []string{"counter"}
	switch name {
	case "idempotency_stuck_in_progress":
		want = []string{"gauge"}
	case "ops_unknown_outcome_total":
		want = []string{"counter", "gauge"}
	}
	switch {
	case strings.HasSuffix(f.Name, "_total_total"):
		v.Fail(f.Position, "%s ends in _total twice", f.Name)
	case !slices.Contains(want, f.Type):
		v.Fail(f.Position, "%s is of type %s, want %s", f.Name, f.Type, strings.Join(want, " or "))
	case f.Type == "counter" && slices.Contains(f.Labels, "age_bucket"):
		v.Warn(f.Position, "%s is a counter with an age_bucket label; want a gauge, because the count in a bucket can decrease", f.Name)
	default:
		v.Pass(f.Position, "a %s", f.Type).RestsOn(basis)
	}
}
