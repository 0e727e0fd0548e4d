package rules

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/mesh"
)

// Rty001 asks that one layer retries, and only one.
var Rty001 = evctl.Rule{
	ID:       "rfc/rty-001",
	Severity: evctl.Error,
	Aliases:  []string{"RTY-001", "RTY-002", "RTY-003", "RTY-004", "RTY-005", "RTY-006", "RTY-011"},
	Doc: `More than one layer retries on a request path, or a layer retries that did not create the idempotency key.

Retries multiply: three layers with four attempts each turn one request into 64 at a service that is already failing. A
layer that sends no key also repeats requests that the service cannot deduplicate.

Let only the client that created the key retry, and explicitly set every other layer to zero retries. An Istio route
without ` + "`retries`" + ` retries twice by default, unless a listed mesh configuration sets ` + "`defaultHttpRetryPolicy`" + `. So does a
Gateway API route that Istio runs; list its Gateway, since a route of an unknown class is inconclusive. An Envoy ` + "`retry_policy`" + ` without a count retries once. Hedging
counts as retrying, and a mirror as one retry. Routes that match only GET, HEAD, OPTIONS or TRACE may retry.

A retry loop in the service's Go code that repeats a mutating request is a layer too. If such loops belong to a worker with
its own keys, list the packages that serve requests in ` + "`retries.go.packages`" + `.

The message gives the total number of attempts on the worst path: from a client through mesh and gateway to the service,
and on to the services that it calls. Relays, resolvers and consumers have their own keys and are not part of a path. A
contract without a ` + "`retries`" + ` block is inconclusive; an empty block declares that there are no such layers. A retry
setting that is not understood, a file without a route to the service or its callees, and a retrying route to a host that
no contract names as a service or callee are inconclusive too.

- Clause: RTY-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#retries))
- Inputs: contract; Istio VirtualService, Envoy routes, Gateway API and BackendTrafficPolicy, Linkerd, gRPC service config; Go code
- Confidence: as declared for clients and call sites; exact for mesh files`,
}

// A hop is one layer on a path.
type hop struct {
	name    string
	retries int
	holder  bool // it made the key
	at      evctl.Position
}

func checkRty001(s *target, v *verdict.Sheet) {
	v.On("", s.MoneyMoving())
	at := s.Position("spec", "retries")
	if len(s.Spec.Clients) == 0 && s.Layers.State == service.Absent {
		v.NotConfigured(at, "the contract names no clients and no retries; list the callers in spec.clients, and the files of each mesh or gateway in spec.retries")
		return
	}
	var worst []hop
	for _, path := range paths(s) {
		if wrong(path) && (worst == nil || product(path) > product(worst)) {
			worst = path
		}
	}
	if worst != nil {
		retrying := retrying(worst)
		failed := v.Fail(retrying[len(retrying)-1].at, "%s; one request becomes up to %d attempts", complaint(worst), product(worst))
		for _, h := range retrying {
			failed.Because(h.at, "%s", h.name)
		}
		return
	}
	switch s.Layers.State {
	case service.Present:
		if l, ok := untiedLayer(s); ok {
			v.Inconclusive(l.Position, "%s retries on a route that may lead to %s; name the service in the route, or set its retries to 0", l.Name, s.Metadata.Name)
			return
		}
		if unknown := s.read.UnknownRetries; len(unknown) > 0 {
			v.Inconclusive(unknown[0].Position, "%s", unknown[0].Message)
			return
		}
		passed := v.Pass(at, "only the layers that create an idempotency key retry")
		if len(s.Layers.Value) > 0 {
			passed.RestsOn(verdict.Read)
		}
	case service.Absent:
		v.Inconclusive(at, "%s", s.Layers.Why).Lacking()
	case service.Outside:
		v.Inconclusive(at, "%s", s.Layers.Why)
	default:
		verdict.Need(v, s.Layers, at)
	}
}

// untiedLayer returns a retrying route whose host is no service that a contract names.
// Names of clusters and hosts are free, so it may be this service.
func untiedLayer(s *target) (service.Layer, bool) {
	for _, l := range s.Layers.Value {
		if l.Retries > 0 && !onPath(s.Service, l.Host) && !slices.ContainsFunc(s.Org.Fleet, func(other *service.Service) bool { return onPath(other, l.Host) }) {
			return l, true
		}
	}
	return service.Layer{}, false
}

// paths returns the ways from the clients to the service, and on to each of those
// it calls.
func paths(s *target) [][]hop {
	var out [][]hop
	for _, root := range roots(s) {
		in := slices.Concat(root, layersTo(s, s.Metadata.Name))
		out = append(out, in)
		for _, loop := range retryLoops(s) {
			out = append(out, slices.Concat(in, []hop{loop}))
		}
		for _, id := range slices.Sorted(maps.Keys(s.Spec.Operations)) {
			for i, call := range s.Spec.Operations[id].Calls {
				library := hop{"the call from " + id + " to " + call.To, retriesOf(s, call), false, s.Position("spec", "operations", id, "calls", i)}
				out = append(out, slices.Concat(in, []hop{library}, layersTo(s, call.To)))
			}
		}
	}
	return out
}

// retryLoops returns the loops in the service's code that repeat a mutating request.
func retryLoops(s *target) []hop {
	var out []hop
	for _, loop := range s.run.Code.Retries {
		if loop.Attempts == 1 || !slices.ContainsFunc(loop.Calls, isMutatingRequest) || !servesRequests(s, loop.Position.File) {
			continue
		}
		h := hop{"the loop in " + loop.Function, min(loop.Attempts-1, mesh.MaxRetries), s.Spec.Retries.Go.Role == "key_holder", loop.Position}
		if loop.Attempts == 0 {
			h.name, h.retries = h.name+" (no constant limit; counted as one retry)", 1
		}
		out = append(out, h)
	}
	return out
}

func isMutatingRequest(call codefacts.Call) bool {
	procedure := call.Target[strings.LastIndexAny(call.Target, "/.")+1:]
	if call.Effect == "rpc" {
		return !strings.HasPrefix(procedure, "Get") && !strings.HasPrefix(procedure, "List")
	}
	return slices.Contains([]string{"request", "send", "mutate"}, call.Effect) && !mesh.IsRead(call.Method)
}

// servesRequests reports whether a file is in retries.go.packages or, without that key,
// in the contract's folder and in no other service's folder below it.
func servesRequests(s *target, file string) bool {
	below := func(folder string) bool { return folder == "." || strings.HasPrefix(file, folder+"/") }
	if packages := s.Spec.Retries.Go.Packages; len(packages) > 0 {
		return slices.ContainsFunc(packages, func(p string) bool { return below(s.Resolve(strings.TrimSuffix(p, "..."))) })
	}
	own := s.Resolve(".")
	return below(own) && !slices.ContainsFunc(s.Org.Fleet, func(other *service.Service) bool {
		folder := path.Dir(other.File)
		return folder != "." && (own == "." || len(folder) > len(own)) && below(folder)
	})
}

// roots returns the clients that matter: of those that made the key and of
// those that did not, the one that retries most. Without clients there is one
// root, of which nothing is known.
func roots(s *target) [][]hop {
	worst := map[bool]hop{}
	for i, c := range s.Spec.Clients {
		h := hop{"client " + c.Name, max(c.MaxAttempts-1, 0), c.Role != "inner", s.Position("spec", "clients", i)}
		if known, ok := worst[h.holder]; !ok || h.retries > known.retries {
			worst[h.holder] = h
		}
	}
	var out [][]hop
	for _, holder := range []bool{true, false} {
		if h, ok := worst[holder]; ok {
			out = append(out, []hop{h})
		}
	}
	if len(out) == 0 {
		out = append(out, nil)
	}
	return out
}

// retriesOf returns how often a call is repeated: as it says itself, or as the
// contract of the service called says of this client.
func retriesOf(s *target, call service.Call) int {
	attempts := call.MaxAttempts
	for _, other := range s.Org.Fleet {
		for _, c := range other.Spec.Clients {
			if other.Metadata.Name == call.To && c.Name == s.Metadata.Name && call.MaxAttempts == 0 {
				attempts = c.MaxAttempts
			}
		}
	}
	return max(attempts-1, 0)
}

// layersTo returns the layers on the way to a service, each once, with the most
// retries of its routes.
func layersTo(s *target, name string) []hop {
	byName := map[string]hop{}
	for _, one := range append([]*service.Service{s.Service}, s.Org.Fleet...) {
		if one != s.Service && one.Metadata.Name != name {
			continue
		}
		for _, l := range one.LayersTo(name) {
			label := l.Name
			if l.Default {
				label += " (by default)"
			}
			if known, ok := byName[l.Name]; !ok || l.Retries > known.retries {
				byName[l.Name] = hop{label, l.Retries, false, l.Position}
			}
		}
	}
	var out []hop
	for _, key := range slices.Sorted(maps.Keys(byName)) {
		out = append(out, byName[key])
	}
	return out
}

func retrying(path []hop) []hop {
	return slices.DeleteFunc(slices.Clone(path), func(h hop) bool { return h.retries == 0 })
}

// wrong reports whether a path breaks the clause.
func wrong(path []hop) bool {
	layers := retrying(path)
	return len(layers) > 1 || len(layers) == 1 && !layers[0].holder
}

// product is the most attempts that the last hop sees of one request.
func product(path []hop) int {
	n := 1
	for _, h := range path {
		n = min(n*(1+h.retries), 1_000_000_000)
	}
	return n
}

func complaint(path []hop) string {
	var words []string
	for _, h := range retrying(path) {
		words = append(words, fmt.Sprintf("%s %s", h.name, times(h.retries)))
	}
	if len(words) == 1 {
		return words[0] + ", but only the client that creates the idempotency key may retry"
	}
	return fmt.Sprintf("%d layers retry, want one: %s", len(words), strings.Join(words, ", "))
}

func times(n int) string {
	if n == 1 {
		return "retries once"
	}
	return fmt.Sprintf("retries %d times", n)
}
