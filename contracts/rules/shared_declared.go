package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/mesh"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// consumerActs reports whether a consumer has effects: it does unless it says otherwise and names none.
func consumerActs(s *target, i int) bool {
	c := s.Spec.Consumes[i]
	// The position of an absent key is that of its parent, whatever the key.
	stated := s.Position("spec", "consumes", i, "sideEffecting") != s.Position("spec", "consumes", i, "")
	return c.SideEffecting || !stated || len(c.Effects) > 0 || slices.ContainsFunc(c.Calls, callActs)
}

// declaresNoEffects reports whether a consumer names neither an effect nor a dedupe. Such
// contracts passed the first release, so their compliance is not known, without a finding.
func declaresNoEffects(c service.Subscription) bool {
	return c.Dedupe.Mode == "" && c.Commit == "" && !c.SideEffecting && len(c.Effects) == 0 && !slices.ContainsFunc(c.Calls, callActs)
}

const askForEffects = "consumer of %s does not say whether it has side effects; declare dedupe, or sideEffecting: false"

func callActs(c service.Call) bool { return c.SideEffect || c.DerivedKey != "" }

// effectCalls visits the declared calls that have an effect and returns their number.
// horizon is how long a call may be repeated.
func effectCalls(s *target, v *verdict.Sheet, visit func(c service.Call, at evctl.Position, horizon service.Duration)) (n int) {
	each := func(calls []service.Call, horizon service.Duration, list string, key any) {
		for i, c := range calls {
			if callActs(c) {
				n++
				visit(c, s.Position("spec", list, key, "calls", i), horizon)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(s.Spec.Operations)) {
		o := s.Spec.Operations[id]
		v.On(id, o.MoneyMoving)
		each(o.Calls, cmp.Or(o.Idempotency.TTL, s.Spec.Idempotency.TTL), "operations", id)
	}
	for i, c := range s.Spec.Consumes {
		v.On(c.Topic, s.MoneyMoving())
		retention := s.Org.Topics.Value[c.Topic].Retention
		each(c.Calls, cmp.Or(c.Redelivery, service.Duration{Duration: retention, Set: retention > 0}), "consumes", i)
	}
	return n
}

// storeApart says why a store cannot commit together with the effects; empty if it can.
func storeApart(s *target, store string, effects []string) string {
	engine := strings.ToLower(s.Spec.Stores[store].Engine)
	if slices.Contains([]string{"redis", "valkey", "memcached", "elasticache", "memory"}, engine) {
		return "is a cache (" + engine + ")"
	}
	if store != "" && len(effects) > 0 && !slices.Contains(effects, store) {
		return "is not the store of the effect (" + strings.Join(effects, ", ") + ")"
	}
	return ""
}

// takesRequests reports whether the service has an operation that changes something.
func takesRequests(s *target) bool {
	return len(s.Spec.Operations) > 0 || len(s.Endpoints()) > 0
}

// onlyAnswersReads reports whether OpenAPI, the contract and the code agree that the service
// has no mutating operation, and it declares no call with an effect.
func onlyAnswersReads(s *target) bool {
	code := s.read.Code
	return s.API.State == service.Present && code.Analysed && !takesRequests(s) &&
		!slices.ContainsFunc(s.API.Value.Operations, func(o openapi.Operation) bool { return !mesh.IsRead(o.Method) }) &&
		!slices.ContainsFunc(code.Interactions, func(i codefacts.Interaction) bool { return i.Kind == codefacts.Serves }) &&
		!slices.ContainsFunc(s.Spec.Consumes, func(c service.Subscription) bool { return slices.ContainsFunc(c.Calls, callActs) })
}

// hasRelay reports whether the service may publish through the relay of an outbox.
func hasRelay(s *target) bool {
	return slices.ContainsFunc(s.Spec.Publishes, func(p service.Publication) bool { return p.Via != "cdc" && p.Via != "direct" })
}

// onPath reports whether a host of the mesh is the service or one that it calls.
func onPath(s *service.Service, host string) bool {
	leads := func(c service.Call) bool { return mesh.Host(c.To) == host }
	for _, o := range s.Spec.Operations {
		if slices.ContainsFunc(o.Calls, leads) {
			return true
		}
	}
	return host == mesh.Host(s.Metadata.Name) ||
		slices.ContainsFunc(s.Spec.Consumes, func(c service.Subscription) bool { return slices.ContainsFunc(c.Calls, leads) })
}
