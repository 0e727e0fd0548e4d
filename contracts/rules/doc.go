// Package rules is internal to evctl: it holds the rules of the idempotency and retry
// standard. Each file has one rule, its page and its check. Start with [All] and [Checks].
// Loading services, severities and waivers are the work of package contracts.
package rules

import (
	"cmp"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
)

//go:generate go run ../../internal/devtools/rulegen

// A Check writes its verdicts about one service to a sheet, at least one.
type Check func(*service.Service, *verdict.Sheet)

// Checks returns what judges each rule of All, in the same order.
func Checks() []Check {
	var all []Check
	for _, c := range checks() {
		all = append(all, func(s *service.Service, v *verdict.Sheet) {
			t := &target{s, hidden.Of(s), hidden.Of(cmp.Or(s.Org, &service.Org{}))}
			c(t, v)
			ageObservations(t, v.Verdicts)
		})
	}
	return all
}

type check = func(*target, *verdict.Sheet)

// A target is a service with the models that its exported fields do not show.
type target struct {
	*service.Service
	read *input.Service // from its own files and code
	run  *input.Run     // the same for all services
}
