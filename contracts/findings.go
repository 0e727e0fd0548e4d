package contracts

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

// Findings returns what needs somebody's attention, sorted: contracts and files
// that cannot be read, clauses that are broken or barely kept, and those that
// could not be judged. A fact that another family reports is left to it, and an
// input that cannot be read is one finding, however many clauses need it.
func (r Result) Findings() []evctl.Finding {
	found := slices.Clone(r.Invalid)
	for _, s := range r.Services {
		found = append(found, s.Faults...)
		found = append(found, verdictFindings(s.Verdicts)...)
	}
	evctl.SortFindings(found)
	return slices.CompactFunc(found, func(a, b evctl.Finding) bool { // one file of two services
		return a.Rule == b.Rule && a.Position == b.Position && a.Key == b.Key && a.Rule == "contract/file-invalid"
	})
}

// Count returns how many verdicts have an outcome.
func (r Result) Count(o verdict.Outcome) int {
	n := 0
	for _, s := range r.Services {
		for _, v := range s.Verdicts {
			if v.Outcome == o {
				n++
			}
		}
	}
	return n
}

// waive marks the verdicts that an approved exception covers.
func (r Result) waive(o Options) {
	var verdicts []*verdict.Verdict
	var found []evctl.Finding
	for i := range r.Services {
		for j := range r.Services[i].Verdicts {
			v := &r.Services[i].Verdicts[j]
			if f, ok := v.Finding(); ok {
				verdicts, found = append(verdicts, v), append(found, f)
			}
		}
	}
	found = o.Exceptions.Apply(found, o.Waivers)
	for i, v := range verdicts {
		if v.Waiver = found[i].Exception; v.Waiver != nil && v.Waiver.Waives {
			v.Outcome = verdict.Waived
		}
	}
}
