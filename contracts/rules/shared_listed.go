package rules

import (
	"iter"
	"slices"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// keyedOperations visits the operations that take a key, the sheet being about each. Without an
// OpenAPI document they are those that the contract lists.
func keyedOperations(s *target, v *verdict.Sheet) iter.Seq[service.Endpoint] {
	return func(yield func(service.Endpoint) bool) {
		if s.API.State == service.Present || len(s.Endpoints()) == 0 {
			for e := range verdict.Keyed(v, s.Service) {
				if !yield(e) {
					return
				}
			}
			return
		}
		for _, e := range s.Endpoints() {
			if v.On(e.Name(), e.Declared.MoneyMoving); !yield(e) {
				return
			}
		}
	}
}

// checkListed gives each operation that only the contract lists a verdict on KEY-001, so that it
// is counted. The missing document is the finding. An operation whose handler fails is counted as that handler.
func checkListed(s *target, v *verdict.Sheet, failed []*keylessHandler) {
	for _, e := range s.Endpoints() {
		if slices.ContainsFunc(failed, func(h *keylessHandler) bool { return len(h.Routes) > 0 && parseRoute(h.Routes[0]).is(e) }) {
			continue
		}
		v.On(e.Name(), e.Declared.MoneyMoving)
		if why := needsNoHeader(e); why != "" {
			v.NotApplicable(e.Position, "%s", why)
		} else if e.Idempotency.Mode == "none" {
			v.Fail(e.Position, "the operation moves money or has side effects, but its idempotency mode is none; require an Idempotency-Key")
		} else {
			v.Inconclusive(e.Position, "no OpenAPI document shows whether the operation requires the key").View(Key001.ID)
		}
	}
}
