package finding

import "github.com/evctl/evctl"

// ByOperation repeats a finding that several operations share for each of them, as the verdicts do.
func ByOperation(found []evctl.Finding) (all []evctl.Finding) {
	for _, f := range found {
		all = append(all, f)
		for _, operation := range f.SharedBy {
			if operation != f.Path {
				other := f
				other.Path = operation
				all = append(all, other)
			}
		}
	}
	return all
}
