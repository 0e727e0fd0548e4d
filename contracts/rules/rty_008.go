package rules

import (
	"maps"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/mesh"
)

var rty008 = evctl.Rule{
	ID:       "rfc/rty-008",
	Severity: evctl.Error,
	Aliases:  []string{"RTY-008"},
	Doc: `A call drops the context of its request, or may take longer than its operation.

The call then continues after the client has given up and retried. Pass the context on, and give each call a shorter
timeout than its operation.

Timeouts in the mesh must shrink inwards too: an operation and its calls must end before the route to the service times
out. Where a product has several routes for mutating requests, the longest to the service and the shortest to a callee count.

In any language, test P-23 of the probe shows whether an operation gives up a stalled call within its ` + "`timeout`" + `.

- Clause: RTY-008, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#retries))
- Inputs: contract, the mesh files under retries, Go code, SARIF, evidence file
- Confidence: heuristic, like the code analysis`,
}

func checkRty008(s *target, v *verdict.Sheet) {
	route := inboundTimeout(s)
	for _, id := range slices.Sorted(maps.Keys(s.Spec.Operations)) {
		o := s.Spec.Operations[id]
		v.On(id, o.MoneyMoving)
		outer := shorter(route, timeLimit{o.Timeout.Duration, id, s.Position("spec", "operations", id, "timeout")})
		if route.duration > 0 && o.Timeout.Duration >= route.duration {
			v.Fail(s.Position("spec", "operations", id, "timeout"), "%s may take %s, but %s times out after %s; want a shorter timeout", id, o.Timeout, route.name, route.duration).Because(route.at, "the outer timeout")
		}
		for i, c := range o.Calls {
			inner := timeLimit{c.Timeout.Duration, c.To, s.Position("spec", "operations", id, "calls", i, "timeout")}
			for _, t := range s.read.Timeouts {
				if t.Host == mesh.Host(c.To) {
					inner = shorter(inner, timeLimit{t.Duration, c.To, t.Position})
				}
			}
			if outer.duration > 0 && inner.duration >= outer.duration {
				v.Fail(inner.at, "the call to %s may take %s, but %s times out after %s; want a shorter timeout", c.To, inner.duration, outer.name, outer.duration)
			}
		}
	}
	codeView{clause: "RTY-008", defect: "dropped request context", applies: takesRequests(s),
		outside: byProbe(s, "RTY-008", func(o service.Operation) string {
			if o.SideEffects != "external" && len(o.Calls) == 0 {
				return "the operation declares no call"
			}
			return ""
		}),
		rules: []string{"lint/request-context-dropped"}}.judge(s, v, s.Position("spec", "operations"))
}

// A timeLimit is a timeout and what it belongs to. A duration of 0 is no limit.
type timeLimit struct {
	duration time.Duration
	name     string
	at       evctl.Position
}

func shorter(a, b timeLimit) timeLimit {
	if a.duration == 0 || b.duration > 0 && b.duration < a.duration {
		return b
	}
	return a
}

// inboundTimeout returns the time that no mutating request to the service can exceed.
// Routes are not tied to operations, so the longest of each product counts.
func inboundTimeout(s *target) (limit timeLimit) {
	longest := map[string]timeLimit{}
	for _, t := range s.read.Timeouts {
		known, ok := longest[t.Product]
		if t.Host == mesh.Host(s.Metadata.Name) && (!ok || t.Duration == 0 || known.duration > 0 && t.Duration > known.duration) {
			longest[t.Product] = timeLimit{t.Duration, "the " + t.Product + " route to " + t.Host, t.Position}
		}
	}
	for _, product := range slices.Sorted(maps.Keys(longest)) {
		limit = shorter(limit, longest[product])
	}
	return limit
}
