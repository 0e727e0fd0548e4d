package conformance

import (
	"io"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/rfc/input"
)

// JSON writes the report, with the seven requirements, the standing of each service
// and the basis of each pass.
func JSON(w io.Writer, r *Report, _ Style) error {
	type basedVerdict struct {
		verdict.Verdict
		Basis input.Evidence `json:"basis,omitempty"`
	}
	type clause struct {
		Clause
		Verdicts []basedVerdict `json:"verdicts,omitempty"`
	}
	clauses := make([]clause, len(r.Clauses))
	for i, c := range r.Clauses {
		clauses[i].Clause = c
		for _, v := range c.Verdicts {
			clauses[i].Verdicts = append(clauses[i].Verdicts, basedVerdict{v, basis(v)})
		}
	}
	return output.JSON(w, struct {
		*Report
		Requirements []requirement.Requirement `json:"requirements"`
		Services     []standing                `json:"services"`
		Clauses      []clause                  `json:"clauses"`
	}{r, requirement.All(), standings(r), clauses})
}
