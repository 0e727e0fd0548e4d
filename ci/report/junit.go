package report

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
)

// JUnit writes the report as JUnit XML in the dialect of Jenkins (junit-10.xsd
// of its xUnit plugin), which GitLab and others read too: a suite for each
// family, a case for each finding. A finding that fails the run (style.Fails)
// is a failure, one that is waived is skipped, and any other passes and says in
// its output what it is. A family without findings is one case: passed if it
// was looked at, skipped if it was not.
func JUnit(w io.Writer, r *Report, style Style) error {
	var suites []output.Suite
	for _, f := range withFindings(r) {
		var cases []output.Case
		for _, finding := range r.Findings {
			if family(finding) == f.Name {
				cases = append(cases, junitFinding(finding, style.fails))
			}
		}
		if len(cases) == 0 {
			cases = append(cases, junitFamily(f))
		}
		suites = append(suites, output.Suite{Name: f.Name, Cases: cases})
	}
	return output.JUnit(w, "evctl", suites)
}

// withFindings returns the families of the run, and those that only findings name.
func withFindings(r *Report) []Family {
	families := slices.Clone(r.Families)
	for _, f := range r.Findings {
		if !slices.ContainsFunc(families, func(known Family) bool { return known.Name == family(f) }) {
			families = append(families, Family{Name: family(f), State: LookedAt})
		}
	}
	return families
}

func family(f evctl.Finding) string {
	name, _, _ := strings.Cut(f.Rule, "/")
	return name
}

func junitFinding(f evctl.Finding, fails func(evctl.Severity) bool) output.Case {
	// no wording and no line: viewers compare runs by class and name
	place := cmp.Or(strings.TrimSuffix(f.Subject+"#"+f.Path, "#"), f.Position.File)
	name := strings.Join([]string{place, strings.ToLower(string(f.Direction)), f.ID()}, " ")
	c := output.Case{Class: f.Rule, Name: escape.Line(strings.Join(strings.Fields(name), " "))}
	text := told(f)
	if f.Accepted == nil {
		text = f.Severity.String() + ": " + text
	}
	if at := escape.Line(pointAt(f.Position)); at != "" {
		text = at + ": " + text
	}
	switch {
	case f.Waived():
		c.Skipped = &output.Outcome{Message: escape.Line(justification(f)), Text: text}
	case fails(f.Severity):
		c.Failure = &output.Outcome{Type: f.Severity.String(), Message: escape.Line(f.Message), Text: text}
	default:
		c.Output = text
	}
	return c
}

func junitFamily(f Family) output.Case {
	about := escape.Line(lookedAt(f))
	if f.State == NotLookedAt || f.State == NotConfigured {
		return output.Case{Class: f.Name, Name: strings.ReplaceAll(string(f.State), "-", " "), Skipped: &output.Outcome{Message: about}}
	}
	return output.Case{Class: f.Name, Name: "no findings", Output: about}
}
