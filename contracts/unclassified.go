package contracts

import (
	"slices"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// unclassified returns the sorted names of the mutating operations that the contract does not list.
// No rule checks such a PUT or DELETE, so it has no verdict.
func unclassified(s *service.Service, verdicts []verdict.Verdict) (names []string) {
	for _, v := range verdicts {
		if v.CountsOperation() {
			names = append(names, v.Item)
		}
	}
	for _, o := range s.Operations() {
		if o.Method == "PUT" || o.Method == "DELETE" {
			names = append(names, o.Name())
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		_, listed := s.Spec.Operations[name]
		return listed
	})
}
