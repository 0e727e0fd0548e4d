package mesh

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A platform is what all files together say about the products that run a route. These decide
// how often a route without retry settings retries.
type platform struct {
	classes     map[string]string // by Gateway
	controllers map[string]string // by GatewayClass
	meshed      map[string]bool   // the hosts for which the route of Istio's sidecars is known
	mesh        string            // istio or linkerd, if an object shows it
	retries     int               // Istio's default
}

func newPlatform() *platform {
	return &platform{classes: map[string]string{}, controllers: map[string]string{}, meshed: map[string]bool{}, retries: istioRetries}
}

const meshRetryKey = "defaulthttpretrypolicy"

// index reports whether the object is a Gateway, its class or the configuration of a mesh.
func (p *platform) index(object yamldoc.Node) (defaults bool) {
	name, spec, api := object.Get("metadata", "name").Text(), object.Get("spec"), object.Get("apiVersion").Text()
	switch kind := object.Get("kind").Text(); {
	case kind == "Gateway" && spec.Get("gatewayClassName").Exists():
		p.classes[name], defaults = spec.Get("gatewayClassName").Text(), true
	case kind == "GatewayClass":
		p.controllers[name], defaults = spec.Get("controllerName").Text(), true
	case kind == "VirtualService":
		if gateways := spec.Get("gateways").Items(); len(gateways) == 0 || slices.ContainsFunc(gateways, func(n yamldoc.Node) bool { return n.Text() == "mesh" }) {
			for _, rule := range spec.Get("http").Items() {
				for _, to := range rule.Get("route").Items() {
					p.meshed[Host(to.Get("destination", "host").Text())] = true
				}
			}
		}
	}
	for _, product := range []string{"istio", "linkerd"} {
		if strings.Contains(api, product+".io/") {
			p.mesh = product
		}
	}
	// An IstioOperator, the values of Istio's chart, and its ConfigMap.
	for _, config := range []yamldoc.Node{spec.Get("meshConfig"), spec.Get("values", "meshConfig"), object.Get("meshConfig"), embedded(object.Get("data", "mesh"))} {
		if config.IsMapping() {
			p.mesh, defaults = "istio", true
		}
		if policy := get(config, meshRetryKey); isSet(policy) {
			attempts, _ := strconv.Atoi(policy.Get("attempts").Text()) // meshDefault reports a wrong one
			p.retries = min(max(attempts, 0), MaxRetries)
		}
	}
	return defaults
}

// embedded returns the mapping that a string holds as YAML, or nothing.
func embedded(text yamldoc.Node) yamldoc.Node {
	if doc, err := yamldoc.Parse(text.Position().File, []byte(text.Text())); err == nil && doc.Root().IsMapping() {
		return doc.Root()
	}
	return yamldoc.Node{}
}

// meshDefault checks the settings of Istio's default, which index has taken.
func (r *reader) meshDefault(policy yamldoc.Node) {
	r.policy("Istio's mesh configuration", policy, "attempts", 0, istioRetryKeys)
}

func (p *platform) istioDefault(layer string, at yamldoc.Node) Route {
	return Route{Layer: layer, Retries: p.retries, Default: p.retries > 0, Position: at.Position()}
}

// parentDefault returns what the parents of a Gateway API route do with a rule that has no retry.
func (r *reader) parentDefault(layer string, object, rule yamldoc.Node) Route {
	p, route := r.platform, Route{Layer: layer, Position: rule.Position()}
	// These do not repeat a mutating request by default.
	single := regexp.MustCompile(`^eg$|envoy|linkerd|cilium|contour|traefik|nginx`)
	for _, parent := range object.Get("spec", "parentRefs").Items() {
		name := parent.Get("name").Text()
		product, lacks := cmp.Or(p.controllers[p.classes[name]], p.classes[name]), "Gateway "+name
		if parent.Get("kind").Text() == "Service" {
			product, lacks = p.mesh, "the mesh's configuration"
			if slices.ContainsFunc(object.Get("metadata", "annotations").Entries(), func(e yamldoc.Entry) bool { return strings.Contains(e.Key, "linkerd.io/") }) {
				product = "linkerd"
			}
		}
		switch {
		case strings.Contains(product, "istio"):
			route = p.istioDefault("Istio on "+layer, rule)
		case product == "":
			r.unknown(parent, "the default retries of %s depend on who runs it; add the file with %s to retries, or set retry.attempts", layer, lacks)
		case !single.MatchString(product):
			r.unknown(parent, "the default retries of gateway class %s are not known; set retry.attempts in %s", product, layer)
		}
	}
	return route
}
