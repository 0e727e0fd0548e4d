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
	classes     map[string][]scoped // by Gateway
	controllers map[string][]string // by GatewayClass
	meshed      map[string][]scoped // the hosts for which the route of Istio's sidecars is known
	mesh        string              // istio or linkerd, if an object shows it; istio if both
	retries     int                 // Istio's default, the highest of all installations
	injected    bool                // a namespace or a pod gets sidecars of Istio
	installed   bool                // retries comes from an installation
}

// A scoped value holds in a namespace. Without a namespace, the value may hold in any.
type scoped struct{ namespace, value string }

// within returns the values that may hold in a namespace.
func within(namespace string, all []scoped) (values []string) {
	for _, s := range all {
		if namespace == "" || s.namespace == "" || s.namespace == namespace {
			values = append(values, s.value)
		}
	}
	return values
}

func namespaceOf(object yamldoc.Node) string { return object.Get("metadata", "namespace").Text() }

// hostNamespace returns the namespace of a host that an object names.
func hostNamespace(object yamldoc.Node, host string) string {
	if labels := strings.Split(host, "."); len(labels) > 1 {
		return labels[1]
	}
	return namespaceOf(object)
}

func newPlatform() *platform {
	return &platform{classes: map[string][]scoped{}, controllers: map[string][]string{}, meshed: map[string][]scoped{}, retries: istioRetries}
}

const meshRetryKey = "defaulthttpretrypolicy"

// index reports whether the object is a Gateway, its class or the configuration of a mesh, or asks for sidecars.
func (p *platform) index(object yamldoc.Node) (defaults bool) {
	name, spec, api := object.Get("metadata", "name").Text(), object.Get("spec"), object.Get("apiVersion").Text()
	switch kind := object.Get("kind").Text(); {
	case kind == "Gateway" && spec.Get("gatewayClassName").Exists():
		p.classes[name], defaults = append(p.classes[name], scoped{namespaceOf(object), spec.Get("gatewayClassName").Text()}), true
	case kind == "GatewayClass":
		p.controllers[name], defaults = append(p.controllers[name], spec.Get("controllerName").Text()), true
	case kind == "VirtualService":
		if gateways := spec.Get("gateways").Items(); len(gateways) == 0 || slices.ContainsFunc(gateways, func(n yamldoc.Node) bool { return n.Text() == "mesh" }) {
			for _, rule := range spec.Get("http").Items() {
				for _, to := range rule.Get("route").Items() {
					p.addMeshed(object, to.Get("destination", "host").Text())
				}
			}
		}
	case kind == "HTTPRoute" || kind == "GRPCRoute":
		for _, parent := range spec.Get("parentRefs").Items() {
			if parent.Get("kind").Text() == "Service" {
				p.addMeshed(object, parent.Get("name").Text())
			}
		}
	case injects(object.Get("metadata")) && kind == "Namespace", injects(spec.Get("template", "metadata")):
		p.injected, p.mesh, defaults = true, "istio", true
	}
	for _, product := range []string{"istio", "linkerd"} {
		if strings.Contains(api, product+".io/") && p.mesh != "istio" {
			p.mesh = product
		}
	}
	return p.install(object) || defaults
}

func (p *platform) addMeshed(object yamldoc.Node, host string) {
	if entry := (scoped{namespace: hostNamespace(object, host)}); !slices.Contains(p.meshed[Host(host)], entry) {
		p.meshed[Host(host)] = append(p.meshed[Host(host)], entry)
	}
}

// unmeshed returns a backend of an object to which Istio's sidecars would retry by default, or "".
func (p *platform) unmeshed(object yamldoc.Node, backends []backend) string {
	for _, b := range backends {
		if p.retries > 0 && !b.readsOnly && within(hostNamespace(object, b.host), p.meshed[Host(b.host)]) == nil {
			return cmp.Or(b.host, "its backend")
		}
	}
	return ""
}

// injects reports whether the metadata of a namespace or a pod asks for Istio's sidecar.
func injects(metadata yamldoc.Node) bool {
	labels := metadata.Get("labels")
	choice := cmp.Or(labels.Get("istio-injection").Text(), labels.Get("sidecar.istio.io/inject").Text(),
		metadata.Get("annotations", "sidecar.istio.io/inject").Text(), labels.Get("istio.io/rev").Text())
	return choice != "" && choice != "disabled" && choice != "false"
}

// install reads an IstioOperator, the values of Istio's chart or its ConfigMap, and reports whether
// the object has a mesh configuration. The files do not say which installation runs a route.
func (p *platform) install(object yamldoc.Node) (configured bool) {
	spec := object.Get("spec")
	var counts []int
	for _, config := range []yamldoc.Node{spec.Get("meshConfig"), spec.Get("values", "meshConfig"), object.Get("meshConfig"), embedded(object.Get("data", "mesh"))} {
		configured = configured || config.IsMapping()
		if policy := get(config, meshRetryKey); isSet(policy) {
			attempts, _ := strconv.Atoi(policy.Get("attempts").Text()) // meshDefault reports a wrong one
			counts = append(counts, min(max(attempts, 0), MaxRetries))
		}
	}
	if !configured && (object.Get("kind").Text() != "IstioOperator" || spec.Get("profile").Text() == "empty") {
		return false
	}
	if counts == nil {
		counts = []int{istioRetries}
	}
	if p.installed {
		counts = append(counts, p.retries)
	}
	p.mesh, p.retries, p.installed = "istio", slices.Max(counts), true
	return configured
}

// products returns what may run a route under a parent, and which object would tell.
func (p *platform) products(route, parent yamldoc.Node) (products []string, source string) {
	if parent.Get("kind").Text() == "Service" {
		if slices.ContainsFunc(route.Get("metadata", "annotations").Entries(), func(e yamldoc.Entry) bool { return strings.Contains(e.Key, "linkerd.io/") }) {
			return []string{"linkerd"}, ""
		}
		return strings.Fields(p.mesh), "the mesh's configuration"
	}
	name := parent.Get("name").Text()
	for _, class := range within(cmp.Or(parent.Get("namespace").Text(), namespaceOf(route)), p.classes[name]) {
		for _, controller := range p.controllers[class] {
			products = append(products, cmp.Or(controller, class))
		}
		if p.controllers[class] == nil {
			products = append(products, class)
		}
	}
	slices.Sort(products)
	return slices.Compact(products), "Gateway " + name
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
		products, source := p.products(object, parent)
		if len(products) == 0 {
			r.unknown(parent, "the default retries of %s depend on who runs it; add the file with %s to retries, or set retry.attempts", layer, source)
		}
		for _, product := range products {
			if strings.Contains(product, "istio") {
				route = p.istioDefault("Istio on "+layer, rule)
			} else if !single.MatchString(product) {
				r.unknown(parent, "the default retries of gateway class %s are not known; set retry.attempts in %s", product, layer)
			}
		}
	}
	return route
}
