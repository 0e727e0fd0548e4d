package rules

import (
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/metrics"
)

// Obs001 asks for the four metrics.
var Obs001 = evctl.Rule{
	ID:       "rfc/obs-001",
	Severity: evctl.Error,
	Aliases:  []string{"OBS-001"},
	Doc: `A service does not expose one of the four required metrics.

Duplicate effects cause no errors. Only the counts of replays, reused keys, stuck operations and unknown outcomes show
whether idempotency works.

Expose ` + "`idempotency.replay_total`" + `, ` + "`idempotency.fingerprint_mismatch_total`" + `, ` + "`idempotency.stuck_in_progress`" + ` and
` + "`ops.unknown_outcome_total`" + `. Underscores can replace the dots, the names can have a namespace prefix, and in OpenMetrics
the ` + "`_total`" + ` suffix can appear on the samples only. A TYPE line without samples is a warning: initialize the metric to
0. A metric whose values are all NaN or infinite fails. A prefix is inconclusive unless it is the service's name or two
of the metrics share it. The rule reads a saved scrape from the contract's ` + "`metrics.file`" + `. That file settles the clause for a service
without Go code. Go code must register all four under literal names with the Prometheus or OpenTelemetry client; the file is
then optional. In any language, test P-26 of the probe reads ` + "`metrics.scrape`" + ` before and after a replay, and an analyzer that
declares OBS-001 in its SARIF serves in place of the file.

Serving the metrics of [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md)
counts as a registration. The clause does not apply if OpenAPI and the Go code show no mutating operation, and the
contract names no metrics file and no call with an effect.

In P-26, a replay or a reused key must be counted within 5 s.

- Clause: OBS-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#metrics))
- Inputs: metrics in the Prometheus text format, Go code, SARIF, evidence file
- Confidence: exact`,
}

func checkObs001(s *target, v *verdict.Sheet) {
	at := s.Position("spec", "metrics")
	registered := registeredMetrics(s)
	passRegistered := func() {
		if doubtLookalike(s, v, registered) {
			return
		}
		f, _ := metrics.Find(registered, metrics.Replays)
		v.On("", s.MoneyMoving()).PassRead(f.Position, "the Go code registers all four required metrics")
	}
	var live verdict.Sheet
	probeOf(s).judge(s, live.On(s.Metadata.Name, s.MoneyMoving()), "OBS-001")
	scraped := live.Verdicts[0]
	if scraped.Item = ""; scraped.Outcome == verdict.Fail || scraped.Outcome == verdict.Pass && s.Spec.Metrics.File == "" {
		v.Verdicts = append(v.Verdicts, scraped)
		return
	}
	if registered != nil && s.Spec.Metrics.File == "" {
		passRegistered()
		return
	}
	if s.Spec.Metrics.File == "" && onlyAnswersReads(s) {
		v.NotApplicable(at, "the service has no mutating operations")
		return
	}
	if s.Spec.Metrics.File == "" && analyzerPasses(s, v.On("", s.MoneyMoving()), "OBS-001") {
		return
	}
	if s.Spec.Metrics.File == "" && s.Spec.Metrics.Scrape != "" && s.Spec.Probe.Evidence != "" {
		v.Inconclusive(at, "%s, or save a scrape and name it in metrics.file", scraped.Message).Lacking().Awaits = scraped.Awaits
		return
	}
	if !verdict.Need(v, s.Metrics, at) {
		if s.Spec.Metrics.File == "" {
			v.Verdicts[len(v.Verdicts)-1].Absence = sync.OnceValue(func() string { return absentMetrics(s) })
		}
		return
	}
	v.On("", s.MoneyMoving())
	var missing, empty, void []string
	for _, name := range metrics.Required() {
		switch f, ok := metrics.Find(s.Metrics.Value, name); {
		case !ok:
			missing = append(missing, name)
		case f.Samples == 0:
			empty = append(empty, name)
		case metrics.Numbers(f) == 0:
			void = append(void, name)
		}
	}
	file := evctl.Position{File: s.Resolve(s.Spec.Metrics.File), Line: 1, Column: 1}
	switch {
	case len(missing) > 0:
		v.Fail(file, "required metric %s is missing", strings.Join(missing, ", ")).Because(at, "the contract's metrics setting")
	case len(void) > 0:
		v.Fail(file, "metric %s has no value but NaN or infinity; initialize it to 0, and save a new scrape", strings.Join(void, ", "))
	case scraped.Outcome != verdict.Pass && doubtLookalike(s, v, s.Metrics.Value):
	case len(empty) > 0:
		v.Warn(file, "metric %s has no sample; initialize it to 0", strings.Join(empty, ", "))
	case registered != nil:
		passRegistered()
	case scraped.Outcome == verdict.Pass:
		v.Verdicts = append(v.Verdicts, scraped)
	case !hasGoCode(s):
		v.PassRead(file, "all four required metrics are present")
	default:
		v.Pass(file, "all four required metrics are present")
	}
}

// doubtLookalike leaves the clause open if a metric may only end like a required one.
func doubtLookalike(s *target, v *verdict.Sheet, families []metrics.Family) bool {
	f, ok := metrics.Lookalike(families, s.Metadata.Name)
	if ok {
		v.On("", s.MoneyMoving()).Inconclusive(f.Position, "%s may be another metric than the required one, because no other has its prefix; give the four metrics one prefix, or none", f.Name)
	}
	return ok
}
