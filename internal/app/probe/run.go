package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/formats"
	engine "github.com/evctl/evctl/internal/rfc/probe"
)

const (
	baseline  = "P-00"
	uncounted = "responses, even with ids, do not prove one effect"
)

// clauseOf gives the baseline, the missing key and the lost response to the clause about repeated requests.
func clauseOf(test engine.Test) string { return cmp.Or(test.Clause, "REC-004") }

// Run probes the operations. An error means that nothing was sent.
func (j *Job) Run(ctx context.Context, tool string, progress func(operation, test string, done, total int)) (*formats.ProbeResult, error) {
	j.config.Progress = progress
	if err := j.readTables(ctx); err != nil {
		return nil, err
	}
	if j.config.Produce != nil {
		if err := j.broker.connect(ctx); err != nil {
			return nil, err
		}
		defer j.broker.client.Close()
	}
	ran, err := engine.Run(ctx, j.config)
	if err != nil {
		return nil, err
	}
	return j.result(tool, ran), nil
}

// result completes the engine's report with what only the contract knows, and adds the findings.
func (j *Job) result(tool string, ran engine.Report) *formats.ProbeResult {
	out := &formats.ProbeResult{Report: ran}
	out.Results = nil
	var findings []evctl.Finding
	counts := map[string]int{"operations": len(j.config.Operations)}
	for _, s := range j.subjects {
		started, told := true, map[string]bool{}
		for _, test := range j.tests {
			r := j.resultOf(s, test, ran.Results)
			out.Results = append(out.Results, r)
			if r.Outcome == engine.Pass || r.Outcome == engine.Fail {
				counts["tests"]++
			}
			if r.Uncounted {
				r.Outcome, r.Reason = engine.Inconclusive, uncounted+"; count effects by GET or SQL"
			}
			if r.Outcome == engine.Fail || r.Outcome == engine.Inconclusive && started && !told[r.Reason] { // one cause is one finding
				findings, told[r.Reason] = append(findings, j.finding(s, test, r)), true
			}
			started = started && (test.ID != baseline || r.Outcome == engine.Pass)
		}
	}
	out.Findings = report.New(tool, report.Against{Kind: "none"}, []report.Family{{Name: "rfc", State: report.LookedAt, Counts: counts}}, findings)
	return out
}

func (j *Job) resultOf(s subject, test engine.Test, ran []engine.Result) engine.Result {
	r := engine.Result{Outcome: engine.Inconclusive, Reason: "the run ended before the test"}
	if s.excluded != nil {
		r = *s.excluded
	} else if i := slices.IndexFunc(ran, func(r engine.Result) bool { return r.Operation == s.name && r.Test == test.ID }); i >= 0 {
		r = ran[i]
	}
	if s.endpoint != nil && s.excluded == nil && j.selected(test) {
		r = j.underContract(*s.endpoint, test, r)
	}
	r.Operation, r.Test = s.name, test.ID
	return r
}

func (j *Job) selected(test engine.Test) bool {
	return len(j.config.Only) == 0 || test.ID == baseline || slices.Contains(j.config.Only, test.ID)
}

// underContract corrects a result by whether the contract says that the test applies.
func (j *Job) underContract(e service.Endpoint, test engine.Test, r engine.Result) engine.Result {
	calls := slices.DeleteFunc(slices.Clone(e.Declared.Calls), func(c service.Call) bool { return !c.SideEffect })
	undecided := r.Outcome == engine.Inconclusive || r.Outcome == engine.Skipped
	switch {
	case test.Clause == "DRV-003" && len(calls) == 0 && e.Declared.SideEffects != "external" && undecided:
		return engine.Result{Outcome: engine.Skipped, Reason: "the operation declares no call with a side effect"}
	case test.Clause == "DRV-003" && slices.ContainsFunc(calls, func(c service.Call) bool { return c.Idempotency == "none" }):
		return engine.Result{Outcome: engine.Inconclusive, Reason: "the stub cannot stand in for a system that takes no key"}
	case (test.ID == "P-08" || test.ID == "P-08b") && e.Idempotency.Scope.Tenant == "none" && undecided:
		return engine.Result{Outcome: engine.Skipped, Reason: "the service has no tenants"}
	case r.Outcome != engine.Skipped:
	case test.Clause == "DRV-003":
		return engine.Result{Outcome: engine.Inconclusive, Reason: "the contract declares a call with a side effect, but the stub got none"}
	case test.ID == "P-08":
		return engine.Result{Outcome: engine.Inconclusive, Reason: "needs the credentials of two tenants, or idempotency.scope.tenant: none"}
	case test.ID == "P-07" && j.leavesOut():
		return engine.Result{Outcome: engine.Inconclusive, Reason: "no other operation was probed"}
	}
	return r
}

// leavesOut reports whether an operation that takes a key is not probed.
func (j *Job) leavesOut() bool {
	return slices.ContainsFunc(j.subjects, func(s subject) bool { return s.excluded != nil && s.excluded.Outcome == engine.Inconclusive })
}

func (j *Job) finding(s subject, test engine.Test, r engine.Result) evctl.Finding {
	f := evctl.Finding{
		Rule: "rfc/" + strings.ToLower(clauseOf(test)), Severity: evctl.Error,
		Subject: j.service, Path: s.name, Key: test.ID, Position: s.at,
		Message: fmt.Sprintf("%s: %s %s: %s", s.name, test.ID, test.Name, r.Reason), Outcome: string(verdict.Fail),
	}
	if r.Outcome == engine.Inconclusive {
		f.Message, f.Outcome = "inconclusive: "+f.Message, string(verdict.Inconclusive)
		if !j.request.Strict {
			f.Severity = evctl.Warning
		}
	}
	for _, exchange := range r.Exchanges {
		f.Related = append(f.Related, evctl.Related{Position: s.at, Message: formats.Transcript(exchange)})
	}
	if r.Curl != "" {
		f.Related = append(f.Related, evctl.Related{Position: s.at, Message: "repeat with: " + r.Curl})
	}
	return f
}

// Unsettled returns an error if a run without failures is no pass either. Of each operation, the
// repeat and the race (of a consumer, the replay) must have passed if they were selected, and one selected test in any case.
func (j *Job) Unsettled(ran engine.Report) error {
	if ran.Incomplete {
		return fmt.Errorf("the run ended early: the budget of %d effects is spent; raise it with --max-effects", ran.Budget)
	}
	own := slices.DeleteFunc(slices.Clone(ran.Results), func(r engine.Result) bool {
		return r.Outcome == engine.Skipped || r.Test == baseline && !slices.Equal(j.config.Only, []string{baseline})
	})
	if len(own) == 0 {
		return errors.New("none of the selected tests applies")
	}
	proved := map[string]bool{}
	for _, r := range own {
		proved[r.Operation] = proved[r.Operation] || r.Outcome == engine.Pass
	}
	for _, r := range own {
		if !proved[r.Operation] {
			return fmt.Errorf("no test proved anything about %s", r.Operation)
		} else if (r.Test == "P-01" || r.Test == "P-06" || r.Test == "P-30") && r.Outcome != engine.Pass {
			return fmt.Errorf("%s is not shown to be idempotent: %s is inconclusive: %s", r.Operation, r.Test, r.Reason)
		}
	}
	return nil
}
