package probe

import (
	"context"
	"slices"
	"strings"
	"time"
)

// A runner holds the state of one run. Tests run one after another, so that counters and the stub see one at a time.
type runner struct {
	Config
	tests    []test
	targets  []*target
	client   client
	stub     *stub
	secrets  *redactor
	report   Report
	id       string
	sequence int
	killing  time.Duration // from the start of the last restart until the service went down
}

// A target is an operation and what earlier tests have shown about it.
type target struct {
	Operation
	values   int // that P-03 changes
	outcomes map[string]Result

	works         bool // P-00 passed
	distinct      bool // the responses of two executions differ
	counting      Counting
	vendorEffects int             // of one execution
	skew          time.Duration   // the service's clock minus the probe's
	accepts       bool            // the service answers 202, and does the work later
	lag           time.Duration   // from a response to its effect in the counter
	earliest      []completedCall // of P-00
	noReplay      bool            // P-01's duplicate ran again or was refused
	separate      bool            // the counter leaves out the effects of other logical operations
	took          time.Duration   // the shorter request of P-00
	refused       int             // the index of a change that P-03 saw refused with 422
	control       call            // of P-00, which no passing test repeats
	repeated      []repeatedCall  // that had one effect in a passing test
	marks         bool            // a replay had a marker header
}

// Run probes the operations. An error means a bad configuration, a refused target or a stub that cannot listen; nothing was sent.
func Run(ctx context.Context, config Config) (Report, error) {
	r, err := newRunner(config)
	if err != nil {
		return Report{}, err
	}
	if r.Stub != "" {
		if r.stub, err = startStub(r.Stub); err != nil {
			return Report{}, err
		}
		defer r.stub.server.Close()
	}
	r.report.Budget = r.plan().Budget
	for i, t := range r.tests { // every baseline comes first, and what may disturb the service last
		for j, o := range r.targets {
			if r.Progress != nil {
				r.Progress(o.Name, t.ID, i*len(r.targets)+j, len(r.tests)*len(r.targets))
			}
			result := r.judge(ctx, t, o)
			result.Operation, result.Test = o.Name, t.ID
			o.outcomes[t.ID] = result
		}
	}
	for _, o := range r.targets {
		for _, t := range r.tests {
			r.report.Results = append(r.report.Results, o.outcomes[t.ID])
		}
	}
	r.report.Incomplete = r.report.Incomplete || ctx.Err() != nil
	return r.report, nil
}

// others returns the operations with another endpoint.
func (r *runner) others(o *target) []*target {
	path := func(o *target) string { path, _, _ := strings.Cut(o.URL, "?"); return path }
	return slices.DeleteFunc(slices.Clone(r.targets), func(other *target) bool {
		return path(other) == path(o) && strings.EqualFold(other.Method, o.Method)
	})
}

// obstacle says why a test cannot run, or returns "".
func (r *runner) obstacle(t test, o *target) (Outcome, string) {
	if t.ID != baselineID && len(r.Only) > 0 && !containsFold(r.Only, t.ID) {
		return Skipped, "not selected"
	}
	if t.needs != nil {
		if outcome, reason := t.needs(r, o); outcome != "" {
			return outcome, reason
		}
	}
	if baseline, ran := o.outcomes[baselineID]; ran && !o.works {
		return Inconclusive, "P-00 did not pass: " + baseline.Reason
	}
	if t.replays && o.noReplay {
		return Inconclusive, "P-01 failed: the service does not replay a completed request"
	}
	for _, id := range t.after {
		if earlier := o.outcomes[id]; earlier.Outcome == Fail && !earlier.Spelling {
			return Inconclusive, id + " failed, and its cause would fail this test too"
		}
	}
	return "", ""
}

// judge runs a test, and runs it again with new keys if it fails.
func (r *runner) judge(ctx context.Context, t test, o *target) Result {
	if outcome, reason := r.obstacle(t, o); outcome != "" {
		return Result{Outcome: outcome, Reason: reason}
	}
	first := r.try(ctx, t, o)
	if first.result.Outcome == Pass && t.counts && !o.Counter.set() {
		first.result.Uncounted = true
		first.result.Reason += "; without a counter, an effect behind a stored response would not show"
	}
	if first.result.Outcome != Fail {
		return first.result
	}
	second := r.try(ctx, t, o)
	if second.proof && !first.proof {
		first, second = second, first
	}
	result, shown := first.result, first.exchanges
	switch {
	case second.result.Outcome == Fail && (first.proof || second.result.Spelling == result.Spelling):
		result.Reason += "; a run with new keys failed too"
	case first.proof && result.Counted == "":
		result.Reason += "; a run with new keys did not show it"
	case first.proof:
		result.Reason += "; a run with new keys did not show it, but the effects were counted"
	default:
		result.Outcome, result.Spelling = Inconclusive, false
		result.Reason = "a failure was not confirmed: " + result.Reason + "; with new keys: " + second.result.Reason
		shown = slices.Concat(shown, second.exchanges)
	}
	for _, e := range shown {
		result.Exchanges = append(result.Exchanges, r.secrets.exchange(e))
	}
	result.Curl = r.secrets.curl(first.exchanges)
	if i := slices.IndexFunc(first.exchanges, func(e *exchange) bool { return e.concurrent || e.err == errAbandoned }); i >= 0 {
		// A used key would only be replayed, so a race or a lost response needs an unused one.
		header := first.exchanges[i].request.header
		used := header[slices.IndexFunc(header, func(line string) bool { return strings.HasPrefix(line, keyHeader+":") })]
		result.Curl = strings.ReplaceAll(result.Curl, used, keyHeader+": "+uuid7(time.Now()))
	}
	return result
}

func (r *runner) try(ctx context.Context, test test, o *target) *trial {
	t := &trial{runner: r, target: o}
	var cancel context.CancelFunc
	t.ctx, cancel = context.WithCancel(ctx)
	test.run(t)
	r.stub.set(accept)
	t.pending.Wait()
	if !o.separate { // the next test must not count this one's effects
		t.awaitWork(o)
	}
	cancel()
	if ctx.Err() != nil && !t.proof { // waits were cut short
		t.result = Result{Outcome: Inconclusive, Reason: "the run was stopped"}
	}
	if t.result.Outcome == Pass && o.separate {
		for _, c := range t.repeated {
			c.test = test.ID
			o.repeated = append(o.repeated, c)
		}
	}
	return t
}
