// Package conformance is internal to evctl: it reports how services conform to the RFC, by
// requirement and by clause, with each verdict and its basis.
//
// Build a [Report] with [New] and hand it to a writer; [Lookup] finds one by the
// name a user types. The package judges nothing.
package conformance

import (
	"io"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/rules"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/words"
)

// A Report is the standard with what was found of it.
type Report struct {
	Version  int                     `json:"version"` // 1
	Tool     string                  `json:"tool"`
	Services []Service               `json:"services"` // by name
	Clauses  []Clause                `json:"clauses"`  // in the order of the standard
	Faults   []evctl.Finding         `json:"faults"`   // contracts and files that cannot be read
	Counts   map[verdict.Outcome]int `json:"counts"`   // of verdicts
	Ruled    int                     `json:"ruled"`    // clauses that wait for no test of the running service
}

// A Service is whom the verdicts are about.
type Service struct {
	Name     string                  `json:"name"`
	Owner    string                  `json:"owner"`
	Contract string                  `json:"contract"`
	Counts   map[verdict.Outcome]int `json:"counts"`

	unclassified []string // see contracts.Service
}

// A Clause is one clause of the standard.
type Clause struct {
	ID       string            `json:"id"`
	Level    string            `json:"level"`
	Source   string            `json:"source"`
	Title    string            `json:"title"`
	Rule     string            `json:"rule,omitempty"`
	Outcome  verdict.Outcome   `json:"outcome,omitempty"` // the worst of all verdicts
	Verdicts []verdict.Verdict `json:"verdicts,omitempty"`
}

// A Style is how a report is to look.
type Style struct {
	Verbose bool // every clause and operation, and what each verdict rests on
	Quiet   bool // only what needs attention
	Missing bool // what to add where a verdict could not be reached
	Path    func(file string) string
}

// New returns the report of a result.
func New(tool string, result contracts.Result) Report {
	r := Report{Version: 1, Tool: tool, Counts: map[verdict.Outcome]int{}, Services: []Service{}, Faults: faults(result)}
	byClause := map[string][]verdict.Verdict{}
	for _, s := range result.Services {
		counts := map[verdict.Outcome]int{}
		for _, v := range s.Verdicts {
			byClause[v.Clause] = append(byClause[v.Clause], v)
			counts[v.Outcome]++
			r.Counts[v.Outcome]++
		}
		r.Services = append(r.Services, Service{s.Name, s.Owner, s.File, counts, s.Unclassified})
	}
	ids := map[string]string{}
	for _, rule := range rules.All() {
		ids[rule.Aliases[0]] = rule.ID
	}
	for _, c := range standard.Clauses() {
		if ids[c.ID] == "" {
			continue
		}
		clause := Clause{ID: c.ID, Level: c.Level, Source: c.Source, Title: c.Title, Rule: ids[c.ID], Outcome: worst(byClause[c.ID]), Verdicts: byClause[c.ID]}
		if clause.Outcome != verdict.NotProven {
			r.Ruled++
		}
		r.Clauses = append(r.Clauses, clause)
	}
	return r
}

func faults(result contracts.Result) []evctl.Finding {
	found := result.Findings()
	return slices.DeleteFunc(found, func(f evctl.Finding) bool { return evctl.Rule{ID: f.Rule}.Family() != "contract" })
}

// worst returns the outcome that a clause as a whole has; not configured if
// nobody was asked.
func worst(verdicts []verdict.Verdict) verdict.Outcome {
	for _, o := range verdict.Outcomes() {
		if slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return v.Outcome == o }) {
			return o
		}
	}
	return verdict.NotConfigured
}

// A Writer prints a report in one format.
type Writer func(w io.Writer, r *Report, style Style) error

func formats() output.Table[Writer] {
	return output.Table[Writer]{
		{Name: "text", Write: Text},
		{Name: "json", Write: JSON},
		{Name: "markdown", Write: Markdown},
		{Name: "html", Write: HTML},
		{Name: "junit", Write: JUnit},
	}
}

// Lookup returns the writer of a format that shows every clause.
func Lookup(name string) (Writer, bool) { return formats().Lookup(name) }

// Formats lists the names that Lookup accepts.
func Formats() []string { return formats().Names() }

// needsAttention tells the outcomes that somebody must do something about.
func needsAttention(o verdict.Outcome) bool {
	return slices.Contains([]verdict.Outcome{verdict.Error, verdict.Fail, verdict.Warn, verdict.Inconclusive}, o)
}

// about is what a verdict speaks of.
func about(v verdict.Verdict) string {
	if v.Item == "" {
		return v.Service
	}
	return v.Service + " " + v.Item
}

// said is a verdict's message with what belongs to it.
func said(v verdict.Verdict) string {
	text := v.Message
	if v.Due != "" {
		text += "; becomes an error after " + v.Due
	}
	if v.Views != "" && needsAttention(v.Outcome) {
		text += " (see " + v.Views + ")"
	}
	if v.Waiver != nil {
		text += " (" + v.Waiver.ID + " " + words.State(v.Waiver.State) + ")"
	}
	return text
}
