package probe

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/rfc/metrics"
	"github.com/evctl/evctl/internal/rfc/refusal"
)

// Fetch returns the body of a GET, under the safeguards and with the credential of a run.
func Fetch(ctx context.Context, config Config, address string) ([]byte, error) {
	guard, err := newGuard(config.Allowed)
	if err != nil {
		return nil, err
	}
	return client{guard: guard, tls: config.TLS, timeout: config.Waits.withDefaults().Request}.get(ctx, address, config.Identity)
}

func (c client) get(ctx context.Context, address string, as Identity) ([]byte, error) {
	u, err := parseURL(address)
	if err != nil {
		return nil, err
	}
	if _, err := headerLine("Authorization", as.Prefix+as.Secret); err != nil {
		return nil, err
	}
	e := &exchange{request: as.sign(message{method: http.MethodGet, url: u})}
	if c.do(ctx, 0, e); e.err == nil && e.status != http.StatusOK {
		return nil, fmt.Errorf("the GET got %d", e.status)
	}
	return e.body, e.err
}

// scrape returns the sum of the samples of each required metric that is exposed.
// The credential goes only to the origin of the operation.
func (t *trial) scrape(c call) map[string]float64 {
	if t.decided() {
		return nil
	}
	var as Identity
	if u, err := parseURL(t.Metrics); err == nil && origin(u) == origin(c.unsigned.url) {
		as = c.identity
	}
	text, err := t.client.get(t.ctx, t.Metrics, as)
	families, wrong := metrics.Parse("the scrape", text)
	if err = errors.Join(err, wrong); err != nil {
		t.inconclusive("cannot read the metrics: %s", err)
		return nil
	}
	t.report.Metrics = metrics.Outline(families)
	sums, values := map[string]float64{}, map[string]float64{}
	_ = metrics.Samples("", text, func(s metrics.Sample) { sums[s.Name] += s.Value }) // the text has been parsed
	for _, name := range metrics.Required() {
		if f, ok := metrics.Find(families, name); ok {
			values[name] = sums[f.Name] + sums[f.Name+"_total"]
		}
	}
	return values
}

// counted (P-26) requires that a replay and a reused key each add one to their own metric, and that nothing else adds to either.
func counted(t *trial) {
	c := t.prepare()
	last := t.scrape(c)
	// The scrapes go on until the metric rises, because an exporter may lag. A late count shows in the next step.
	step := func(cause, metric string) {
		before := last
		for end := time.Now().Add(t.Waits.Grace); !t.decided(); t.sleep(t.Waits.Poll) {
			if last = t.scrape(c); metric == "" || last[metric] > before[metric] || time.Now().After(end) {
				break
			}
		}
		if metric != "" && last[metric] <= before[metric] {
			t.fail("%s did not rise within %s of %s; count it, and scrape the instance that answers the requests", metric, t.Waits.Grace, cause)
		}
		for _, name := range []string{metrics.Replays, metrics.Mismatches} {
			if rise := last[name] - before[name]; rise != 0 && (name != metric || rise != 1) {
				t.inconclusive("%s changed by %g after %s; it counts something else, or the service has other traffic", name, rise, cause)
			}
		}
	}
	t.execute(c.request())
	step("a request with a new key", "")
	if again := t.repeat(c.request()); !again.ok() {
		t.inconclusive("the repeated request was not replayed (%s)", again)
	}
	step("a replay", metrics.Replays)
	changes := t.target.changes(c.request())
	reused := len(changes) > 0 && t.sendChanged(changes[0].apply(c.request())).has(refusal.ReusedCode)
	if reused {
		step("a reused key", metrics.Mismatches)
	}
	if missing := slices.DeleteFunc(metrics.Required(), func(name string) bool { _, exposed := last[name]; return exposed }); len(missing) > 0 {
		t.fail("the scrape lacks %s; expose each metric from the start, at 0", strings.Join(missing, ", "))
	}
	if !reused {
		t.inconclusive("no request was refused with %s, so %s had nothing to count", refusal.ReusedCode, metrics.Mismatches)
	}
	t.pass("all four metrics are exposed; a replay and a reused key were counted, and a new key was not")
}

func needsMetrics(r *runner, _ *target) (Outcome, string) {
	u, err := parseURL(r.Metrics)
	return when(err != nil || r.client.guard.check(u) != nil, Skipped, "needs metrics.scrape: a path, or a URL on loopback or of a listed target")
}
