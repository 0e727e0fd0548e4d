package probe

import (
	"context"
	"errors"
	"fmt"
	"net/http"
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

// counted (P-26). The scrapes go on for a while, because an exporter may lag, and each worker may count for itself.
func counted(t *trial) {
	c := t.complete()
	before := t.scrape(c.call)
	if again := t.repeat(c.request()); !again.ok() {
		t.inconclusive("the repeated request was not replayed (%s)", again)
	}
	raised := map[string]string{metrics.Replays: "a replay"}
	if changes := t.target.changes(c.request()); len(changes) > 0 && t.sendChanged(changes[0].apply(c.request())).has(refusal.ReusedCode) {
		raised[metrics.Mismatches] = "a reused key"
	}
	var missing []string
	for end := time.Now().Add(t.Waits.Grace); !t.decided(); t.sleep(t.Waits.Poll) {
		after := t.scrape(c.call)
		missing = nil
		for _, name := range metrics.Required() {
			if value, ok := after[name]; !ok {
				missing = append(missing, name)
			} else if value > before[name] {
				delete(raised, name)
			}
		}
		if len(missing)+len(raised) == 0 || time.Now().After(end) {
			break
		}
	}
	if len(missing) > 0 {
		t.fail("the scrape lacks %s; expose each metric from the start, at 0", strings.Join(missing, ", "))
	}
	for _, name := range metrics.Required() {
		if cause := raised[name]; cause != "" {
			t.fail("%s did not rise within %s of %s; count it, and scrape the instance that answers the requests", name, t.Waits.Grace, cause)
		}
	}
	t.pass("all four metrics are exposed, and a replay was counted")
}

func needsMetrics(r *runner, _ *target) (Outcome, string) {
	u, err := parseURL(r.Metrics)
	return when(err != nil || r.client.guard.check(u) != nil, Skipped, "needs metrics.scrape: a path, or a URL on loopback or of a listed target")
}
