package rules

import (
	"slices"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/hidden"
)

// Writers returns the operations that are known to write or pay, each with the evidence in words.
func Writers(s *service.Service) map[string]string {
	writers := map[string]string{}
	routes, _ := possibleReaders(&target{Service: s, read: hidden.Of(s)})
	for _, e := range s.Endpoints() {
		writes := func(k keyReader) bool { return k.Changes && (k.exact || k.certain) }
		if declaresEffects(e) {
			writers[e.Name()] = "the contract declares that it moves money or has effects"
		} else if slices.ContainsFunc(routes[e.Name()], writes) {
			writers[e.Name()] = "its handler writes, publishes or calls out"
		}
	}
	return writers
}

func declaresEffects(e service.Endpoint) bool {
	callsOut := slices.ContainsFunc(e.Declared.Calls, func(c service.Call) bool { return c.SideEffect })
	return callsOut || e.Declared.MoneyMoving || len(e.Declared.Effects) > 0 || e.Declared.SideEffects == "external"
}
