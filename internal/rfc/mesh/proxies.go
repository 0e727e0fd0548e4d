package mesh

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// What products do where the configuration names no count.
const (
	istioRetries        = 2 // for a route without a retries block; an empty block means none
	envoyRetries        = 1
	envoyGatewayRetries = 2
	leastRetries        = 1 // Linkerd's limit, and the least that a Gateway API retry means
)

const istioRetryKeys = "pertrytimeout retryon retryremotelocalities retryignoreprevioushosts backoff"

func (r *reader) istio(layer string, object yamldoc.Node) {
	for _, rule := range object.Get("spec", "http").Items() {
		reads := onlyReads(rule.Get("match").Items(), func(m yamldoc.Node) string {
			return cmp.Or(m.Get("method", "exact").Text(), m.Get("method", "regex").Text())
		})
		var backends []backend
		for _, to := range rule.Get("route").Items() {
			backends = append(backends, backend{to.Get("destination", "host").Text(), reads})
		}
		route := r.platform.istioDefault(layer, rule)
		if retries := rule.Get("retries"); isSet(retries) {
			route = r.policy(layer, retries, "attempts", 0, istioRetryKeys)
		}
		r.add(route, backends)
		if host := r.platform.unmeshed(object, backends); host != "" {
			r.unknown(object.Get("spec", "gateways"), "%s is bound to gateways only, so the sidecars of callers keep Istio's default retries to %s; add mesh to gateways", layer, host)
		}
		r.otherRetries(rule, "retries")
		r.search(rule.Get("headers", "request")) // Envoy obeys x-envoy-retry-on
		r.timeout("Istio", rule.Get("timeout"), backends)
		if get(rule, "mirrorPercentage", "value").Text() != "0" {
			r.mirror(layer, rule.Get("mirror"), backends)
		}
		r.mirror(layer, rule.Get("mirrors"), backends)
	}
}

const envoyRetryKeys = "retrypolicy hedgepolicy retrypolicytypedconfig includeistimeoutretryheader"

// virtualHost reads Envoy's routes. A setting of the virtual host holds for routes without one.
func (r *reader) virtualHost(host yamldoc.Node) {
	layer := "Envoy virtual host " + host.Get("name").Text()
	r.otherRetries(host, envoyRetryKeys)
	if matcher := host.Get("matcher"); matcher.Exists() {
		r.unknown(matcher, "the matcher of %s is not understood", layer)
	}
	for _, rule := range host.Get("routes").Items() {
		action := rule.Get("route")
		if !action.Exists() {
			continue
		}
		setting := func(key string) yamldoc.Node {
			if own := get(action, key); isSet(own) {
				return own
			}
			return get(host, key)
		}
		reads := slices.ContainsFunc(rule.Get("match", "headers").Items(), envoyMatchesReads)
		var backends []backend
		for _, cluster := range get(action, "weighted_clusters", "clusters").Items() {
			backends = append(backends, backend{cluster.Get("name").Text(), reads})
		}
		if backends == nil {
			backends = []backend{{action.Get("cluster").Text(), reads}}
		}
		route := Route{Layer: layer, Position: action.Position()}
		if policy := setting("retry_policy"); isSet(policy) {
			route = r.policy(layer, policy, "num_retries", envoyRetries, "retryon pertrytimeout pertryidletimeout retrypriority retryhostpredicate "+
				"retryoptionspredicates hostselectionretrymaxattempts retriablestatuscodes retrybackoff ratelimitedretrybackoff retriableheaders retriablerequestheaders")
			if limits := get(policy, "retriable_request_headers").Items(); len(limits) > 0 && !slices.ContainsFunc(limits, func(h yamldoc.Node) bool { return !envoyMatchesReads(h) }) {
				route.Retries, route.Default = 0, false
			}
		}
		r.add(route, backends)
		r.otherRetries(rule, envoyRetryKeys)
		r.otherRetries(action, envoyRetryKeys)
		r.timeout("Envoy", action.Get("timeout"), backends)
		r.mirror(layer, setting("request_mirror_policies"), backends)
		for _, key := range []string{"hedge_policy", "retry_policy_typed_config"} {
			if node := setting(key); isSet(node) && !reads {
				r.unknown(node, "the setting %s is not understood", key)
			}
		}
	}
}

func envoyMatchesReads(header yamldoc.Node) bool {
	return header.Get("name").Text() == ":method" && fold(get(header, "invert_match").Text()) != "true" && IsRead(cmp.Or(
		get(header, "exact_match").Text(), get(header, "safe_regex_match", "regex").Text(),
		get(header, "string_match", "exact").Text(), get(header, "string_match", "safe_regex", "regex").Text()))
}

// grpcMethod reads one entry of a service config. Its counts include the first attempt.
func (r *reader) grpcMethod(method yamldoc.Node) {
	const layer = "gRPC service config"
	route := Route{Layer: layer, Position: method.Position()}
	for _, entry := range method.Entries() {
		switch key := fold(entry.Key); {
		case key == "retrypolicy" || key == "hedgingpolicy":
			attempts := get(entry.Value, "maxAttempts")
			if !attempts.Exists() {
				r.unknown(entry.Value, "%s has no maxAttempts", entry.Key)
			}
			if one := r.count(layer, attempts, route); one.Retries-1 > route.Retries {
				route.Retries, route.Position = one.Retries-1, one.Position
			}
		case namesRetries(key):
			r.unknown(entry.Value, "the setting %s is not understood", entry.Key)
		}
	}
	r.add(route, []backend{{host: r.self}})
	r.timeout("gRPC", get(method, "timeout"), []backend{{host: r.self}})
}
