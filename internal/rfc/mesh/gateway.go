package mesh

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A target is a route or a Gateway that a policy attaches to.
type target struct{ kind, name string }

// indexTargets records the backends of a route under the route and its parents.
func indexTargets(targets map[target][]backend, object yamldoc.Node) {
	kind := object.Get("kind").Text()
	if kind != "HTTPRoute" && kind != "GRPCRoute" {
		return
	}
	keys := []target{{kind, object.Get("metadata", "name").Text()}}
	for _, parent := range object.Get("spec", "parentRefs").Items() {
		keys = append(keys, target{cmp.Or(parent.Get("kind").Text(), "Gateway"), parent.Get("name").Text()})
	}
	for _, rule := range object.Get("spec", "rules").Items() {
		backends := ruleBackends(object, rule)
		for _, key := range keys {
			targets[key] = append(targets[key], backends...)
		}
	}
}

// ruleBackends returns where a rule leads: to its backends, or in a mesh to its parent Service.
func ruleBackends(object, rule yamldoc.Node) []backend {
	reads := onlyReads(rule.Get("matches").Items(), func(m yamldoc.Node) string { return m.Get("method").Text() })
	var out []backend
	for _, ref := range rule.Get("backendRefs").Items() {
		out = append(out, backend{ref.Get("name").Text(), reads})
	}
	if out != nil {
		return out
	}
	for _, parent := range object.Get("spec", "parentRefs").Items() {
		if parent.Get("kind").Text() == "Service" {
			out = append(out, backend{parent.Get("name").Text(), reads})
		}
	}
	return out
}

func (r *reader) gatewayRoute(layer string, object yamldoc.Node) {
	var all []backend
	for _, rule := range object.Get("spec", "rules").Items() {
		backends := ruleBackends(object, rule)
		all = append(all, backends...)
		route := Route{Layer: layer, Position: rule.Position()}
		if retry := rule.Get("retry"); isSet(retry) {
			route = r.policy(layer, retry, "attempts", leastRetries, "codes backoff")
		} else if slices.ContainsFunc(backends, func(b backend) bool { return !b.readsOnly }) {
			route = r.parentDefault(layer, object, rule)
		}
		r.add(route, backends)
		r.otherRetries(rule, "retry")
		r.timeout("Gateway API", rule.Get("timeouts", "request"), backends)
		for _, owner := range append(rule.Get("backendRefs").Items(), rule) {
			for _, filter := range owner.Get("filters").Items() {
				r.filter(layer, filter, backends)
			}
		}
	}
	if host := r.platform.unmeshed(object, all); host != "" && r.platform.injected {
		r.unknown(object.Get("spec"), "Istio's sidecars are injected, and those of callers keep their default retries to %s beside %s; add a VirtualService for the mesh that sets retries", host, layer)
	}
	r.linkerd(layer, object, all)
}

// filter reads a filter of a route. An extension, such as a Middleware of Traefik, can retry.
func (r *reader) filter(layer string, filter yamldoc.Node, backends []backend) {
	switch kind := filter.Get("type").Text(); {
	case filter.Get("requestMirror").Exists():
		r.mirror(layer, filter.Get("requestMirror"), backends)
	case slices.Contains([]string{"RequestHeaderModifier", "ResponseHeaderModifier", "RequestRedirect", "URLRewrite", "CORS", "ExternalAuth"}, kind):
	case slices.ContainsFunc(backends, func(b backend) bool { return !b.readsOnly }):
		r.unknown(filter, "the filter %s of %s is not understood, and may retry; remove it, or review it and file an exception", kind, layer)
	}
}

// trafficPolicy reads Envoy Gateway's retry, which applies to the backends of its targets.
func (r *reader) trafficPolicy(layer string, object yamldoc.Node) {
	spec := object.Get("spec")
	route := Route{Layer: layer, Position: spec.Position()}
	if retry := spec.Get("retry"); isSet(retry) {
		route = r.policy(layer, retry, "numRetries", envoyGatewayRetries, "retryon perretry numattemptsperpriority")
	}
	r.otherRetries(spec, "retry")
	if selectors := spec.Get("targetSelectors"); selectors.Exists() && route.Retries > 0 {
		r.unknown(selectors, "the targetSelectors of %s are not understood; use targetRefs", layer)
	}
	for _, ref := range append(spec.Get("targetRefs").Items(), spec.Get("targetRef")) {
		if !ref.Exists() {
			continue
		}
		key := target{cmp.Or(ref.Get("kind").Text(), "HTTPRoute"), ref.Get("name").Text()}
		backends, ok := r.targets[key]
		if !ok {
			backends = []backend{{host: key.name}} // a route is often named after its service
			if route.Retries > 0 {
				r.unknown(ref, "no listed file has the routes of %s %s; add their file to retries", key.kind, key.name)
			}
		}
		r.add(route, backends)
	}
}

// linkerd reads the retry annotations of a route or Service.
func (r *reader) linkerd(layer string, object yamldoc.Node, backends []backend) {
	const prefix = "retry.linkerd.io/"
	layer = "Linkerd on " + layer
	annotations := object.Get("metadata", "annotations")
	for _, entry := range annotations.Entries() {
		switch entry.Key {
		case prefix + "http", prefix + "grpc":
			fallback := Route{Layer: layer, Retries: leastRetries, Default: true, Position: entry.Value.Position()}
			r.add(r.count(layer, annotations.Get(prefix+"limit"), fallback), backends)
		case prefix + "limit", prefix + "timeout":
		default:
			if namesRetries(fold(entry.Key)) {
				r.unknown(entry.Value, "the annotation %s is not understood", entry.Key)
			}
		}
	}
}

// serviceProfile reads Linkerd's retryable routes. Only a budget limits their retries.
func (r *reader) serviceProfile(layer string, object yamldoc.Node) {
	r.budget(layer, object.Get("metadata", "name").Text(), object.Get("spec", "retryBudget"), 1, "retryRatio")
	for _, rule := range object.Get("spec", "routes").Items() {
		route := Route{Layer: layer, Position: rule.Position()}
		if flag := rule.Get("isRetryable"); strings.EqualFold(flag.Text(), "true") {
			route = Route{Layer: layer, Retries: leastRetries, Default: true, Position: flag.Position()}
		} else if isSet(flag) && !strings.EqualFold(flag.Text(), "false") {
			r.unknown(flag, "isRetryable is neither true nor false")
		}
		backends := []backend{{object.Get("metadata", "name").Text(), IsRead(rule.Get("condition", "method").Text())}}
		r.add(route, backends)
		r.otherRetries(rule, "isretryable")
		r.timeout("Linkerd", rule.Get("timeout"), backends)
	}
}
