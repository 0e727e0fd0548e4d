package mesh

import (
	"strconv"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A Budget limits the retries to a host to a share of its requests.
type Budget struct {
	Layer    string
	Host     string  // as in a Route
	Ratio    float64 // negative if the setting is not a number
	Default  bool    // Ratio is the product's default
	Position evctl.Position
}

// A Timeout is how long a route waits for the answer to a mutating request.
type Timeout struct {
	Product  string        // the routes of one product to a host are alternatives
	Host     string        // as in a Route
	Duration time.Duration // 0 if there is no limit, or none is known
	Position evctl.Position
}

// defaultBudget is the ratio of Envoy, Istio, Linkerd and the Gateway API for a budget without a number.
const defaultBudget = 0.2

// budget records a block of budget settings, if there is one. The number under the keys
// is a share of whole: 100 for a percentage.
func (r *reader) budget(layer, host string, settings yamldoc.Node, whole float64, keys ...string) {
	if !isSet(settings) {
		return
	}
	b := Budget{Layer: layer, Host: Host(host), Ratio: defaultBudget, Default: true, Position: settings.Position()}
	number := get(settings, keys...)
	if number.IsMapping() {
		number = number.Get("value")
	}
	if number.Exists() || !settings.IsMapping() {
		b.Ratio, b.Default = -1, false
	}
	if n, err := strconv.ParseFloat(number.Text(), 64); err == nil && n >= 0 {
		b.Ratio, b.Position = n/whole, number.Position()
	}
	r.Budgets = append(r.Budgets, b)
}

func (r *reader) destinationRule(layer string, spec yamldoc.Node) {
	for _, owner := range append(spec.Get("subsets").Items(), spec) {
		r.budget(layer, spec.Get("host").Text(), get(owner, "trafficPolicy", "retryBudget"), 100, "percent")
	}
}

func (r *reader) envoyCluster(cluster yamldoc.Node) {
	name := cluster.Get("name").Text()
	for _, threshold := range get(cluster, "circuit_breakers", "thresholds").Items() {
		r.budget("Envoy cluster "+name, name, get(threshold, "retry_budget"), 100, "budget_percent")
	}
}

func (r *reader) retryConstraint(layer string, spec yamldoc.Node) {
	for _, ref := range spec.Get("targetRefs").Items() {
		r.budget(layer, ref.Get("name").Text(), spec.Get("retryConstraint"), 100, "budget", "percent")
	}
}

// timeout records a route's timeout for each backend that takes mutating requests.
func (r *reader) timeout(product string, setting yamldoc.Node, backends []backend) {
	duration, _ := time.ParseDuration(setting.Text()) // 0 for a template
	for _, b := range backends {
		if !b.readsOnly {
			r.Timeouts = append(r.Timeouts, Timeout{product, Host(b.host), max(duration, 0), setting.Position()})
		}
	}
}
