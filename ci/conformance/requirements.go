package conformance

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output/words"
)

// A standing is how one service stands against the seven requirements.
type standing struct {
	Service
	requirement.Assessment
	verdicts []verdict.Verdict
}

func standings(r *Report) []standing {
	byService := map[string][]verdict.Verdict{}
	for _, c := range r.Clauses {
		for _, v := range c.Verdicts {
			byService[v.Service] = append(byService[v.Service], v)
		}
	}
	out := make([]standing, len(r.Services))
	for i, s := range r.Services {
		out[i] = standing{s, requirement.Assess(byService[s.Name], s.unclassified...), byService[s.Name]}
	}
	return out
}

// A row is a requirement or an operation of one service.
type row struct {
	Name string
	requirement.Status
}

// Rows returns the seven requirements, then the operations.
func (s standing) Rows() []row {
	var rows []row
	for i, r := range requirement.All() {
		rows = append(rows, row{heading(r), s.Requirements[i]})
	}
	for _, o := range s.Operations {
		rows = append(rows, row{"operation " + o.Name, o.Status})
	}
	return rows
}

func heading(r requirement.Requirement) string { return fmt.Sprintf("%d. %s", r.Number, r.Title) }

// state names a state, with the weakest evidence if it holds.
func state(s requirement.Status) string {
	switch {
	case s.State == standard.Holds:
		return "holds, " + requirement.Basis(string(s.Evidence), s.Proven) + requirement.AnalyzerNote(s.Analyzer)
	case s.Waived:
		return "fails, waived"
	}
	return words.State(s.State)
}

// next is the one step that would change a state.
func next(s requirement.Status) string {
	if s.Clause == "" {
		return ""
	}
	return s.Clause + ": " + s.Next
}

// outcome names the outcome of a verdict, with the basis of a pass.
func outcome(v verdict.Verdict) string {
	if v.Outcome == verdict.Pass {
		return "pass, " + string(cmp.Or(v.Basis, verdict.Declared)) + requirement.AnalyzerNote(v.Analyzer)
	}
	return words.State(v.Outcome)
}

// A section holds the clauses of one requirement, or the supporting ones.
type section struct {
	Title   string
	Clauses []Clause
}

func sections(r *Report) []section {
	all := requirement.All()
	out := make([]section, len(all)+1)
	for i := range all {
		out[i].Title = heading(all[i])
	}
	out[len(all)].Title = "Supporting clauses"
	for _, c := range r.Clauses {
		i := slices.IndexFunc(all, func(r requirement.Requirement) bool { return r.Has(c.ID) })
		if i < 0 {
			i = len(all)
		}
		out[i].Clauses = append(out[i].Clauses, c)
	}
	return out
}
