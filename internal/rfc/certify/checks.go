package certify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/rfc/probe"
)

// A Report is the verdict on a client.
type Report struct {
	Results    []Result `json:"results"`
	Operations int      `json:"operations"`
	Retries    int      `json:"retries"`
}

// A Result is the verdict of one check.
type Result struct {
	Test    string        `json:"test"`
	Outcome probe.Outcome `json:"outcome"`
	Reason  string        `json:"reason"`
}

// Count returns how many checks have the outcome.
func (r Report) Count(outcome probe.Outcome) (n int) {
	for _, result := range r.Results {
		if result.Outcome == outcome {
			n++
		}
	}
	return n
}

func (h *history) report() Report {
	return Report{Operations: len(h.operations), Retries: h.retries, Results: []Result{
		h.judge("valid-key", h.validKey),
		h.judge("distinct-keys", h.distinctKeys),
		h.judge("same-key", h.sameKey),
		h.judge("retry-after", h.retryAfter),
		h.judge("retry-budget", h.retryBudget),
	}}
}

func (h *history) judge(name string, check func() (probe.Outcome, string)) Result {
	outcome, reason := check()
	switch {
	case outcome == probe.Fail:
	case h.doubt != "":
		outcome, reason = probe.Inconclusive, h.doubt
	case len(h.operations) == 0:
		outcome, reason = probe.Inconclusive, "no POST, PUT, PATCH or DELETE arrived"
	}
	return Result{name, outcome, reason}
}

func (h *history) validKey() (probe.Outcome, string) {
	for _, op := range h.operations {
		for _, a := range op.attempts {
			switch {
			case a.key == "":
				return probe.Fail, fmt.Sprintf("operation %d has no Idempotency-Key header", op.number)
			case strings.Contains(a.key, ","):
				return probe.Fail, fmt.Sprintf("operation %d has several keys, or a key with a comma", op.number)
			case len(a.key) < 16 || len(a.key) > 64:
				return probe.Fail, fmt.Sprintf("the key of operation %d has %d characters, want 16 to 64", op.number, len(a.key))
			}
		}
	}
	return probe.Pass, "every request has a key of 16 to 64 characters"
}

func (h *history) distinctKeys() (probe.Outcome, string) {
	owners := map[string]int{}
	keyed := map[int]bool{}
	for _, op := range h.operations {
		for _, a := range op.attempts {
			if a.key == "" {
				continue
			}
			if owner, used := owners[a.key]; used && owner != op.number {
				const advice = "create a key for each operation, and do not change the request on a retry"
				return probe.Fail, fmt.Sprintf("operations %d and %d differ, but share the key %.64q; %s", owner, op.number, a.key, advice)
			}
			owners[a.key], keyed[op.number] = op.number, true
		}
	}
	if len(keyed) < 2 {
		return probe.Inconclusive, "needs two operations with keys and different bodies"
	}
	return probe.Pass, fmt.Sprintf("%d operations share no key", len(keyed))
}

func (h *history) sameKey() (probe.Outcome, string) {
	kept := 0
	for _, r := range h.listRetries() {
		if r.key != r.previous.key {
			const advice = "create the key once, before the first attempt"
			return probe.Fail, fmt.Sprintf("a retry of operation %d changed the key from %.64q to %.64q; %s", r.operation, r.previous.key, r.key, advice)
		}
		if r.key != "" {
			kept++
		}
	}
	if kept == 0 {
		return probe.Inconclusive, "no request with a key was retried"
	}
	return probe.Pass, "every retry kept its key"
}

func (h *history) retryAfter() (probe.Outcome, string) {
	var obeyed []string
	for _, r := range h.listRetries() {
		asked := r.previous.answer
		if asked.wait == 0 {
			continue
		}
		if r.isQuick() {
			return probe.Fail, fmt.Sprintf("operation %d was retried %s after a %s, want at least %s", r.operation, r.waited().Round(time.Millisecond), asked.cause, asked.wait)
		}
		obeyed = append(obeyed, fmt.Sprint(asked.status))
	}
	if len(obeyed) == 0 {
		return probe.Inconclusive, "no response with Retry-After was followed by a retry"
	}
	if h.backsOffSlowly() {
		return probe.Inconclusive, fmt.Sprintf("the client also waits %s or more without Retry-After; shorten its back-off for this run", retryAfter)
	}
	return probe.Pass, fmt.Sprintf("waited at least %s after %s", retryAfter, strings.Join(obeyed, ", "))
}

// backsOffSlowly reports whether the client's own waits, as the outage shows them, are as long as Retry-After.
func (h *history) backsOffSlowly() bool {
	unasked := slices.DeleteFunc(h.listRetries(), func(r retry) bool { return r.previous.answer != outage() })
	return len(unasked) > 0 && !slices.ContainsFunc(unasked, retry.isQuick)
}

func (h *history) retryBudget() (probe.Outcome, string) {
	budget := fmt.Sprintf("10%% and a reserve of %d", reserve)
	isInOutage := func(r retry) bool { return r.operation >= outageStart }
	switch {
	case h.overspent != nil:
		return probe.Fail, fmt.Sprintf("%d of the first %d requests were retries, want at most %s; share one budget among all operations", h.overspent.retries, h.overspent.requests, budget)
	case len(h.operations) < Operations:
		return probe.Inconclusive, fmt.Sprintf("needs %d operations, got %d; go on after an operation fails", Operations, len(h.operations))
	case !slices.ContainsFunc(h.listRetries(), isInOutage):
		return probe.Inconclusive, "no request was retried during the outage"
	}
	return probe.Pass, fmt.Sprintf("%d of %d requests were retries, within %s", h.retries, h.requests(), budget)
}
