package gocode

import (
	"cmp"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// coverCode returns the findings that the change answers for. It marks as introduced those that say
// that changed code was not checked.
func (l linter) coverCode(a *analysis) []evctl.Finding {
	touched := map[string]bool{} // folders
	for file := range l.Change.Paths {
		if change.IsGo(file) {
			touched[path.Dir(file)] = true
		}
	}
	found := slices.Concat(finding.Filter(a.findings, a.nearChange()), a.caused, a.payloads)
	found = slices.DeleteFunc(found, func(f evctl.Finding) bool { // the path of a held-back error is its rule
		return f.Rule == lintrules.Undecided.ID && l.Policy.Config.Severity(f.Path, f.Severity) == evctl.Off
	})
	for i, f := range found {
		switch {
		case input.IsInternalError(f) && len(touched) > 0: // the failed part may hide a fault of this change
			l.out.Introduced[f.ID()] = true
		case f.Rule == lintrules.Undecided.ID && l.Scope.All && !l.Scope.New:
			// A check of everything asks the base branch only about the doubts in changed files.
			if !l.Change.Paths[f.Position.File] && !l.out.Introduced[f.ID()] {
				found[i].Severity = evctl.Info
			}
		case f.Rule == eventNotValidated && a.lacksSchemas(f.Position.File):
			found[i].Severity = evctl.Info
		case f.Rule != lintrules.Incomplete.ID:
		case finding.BlocksAnalysis(f) && len(touched) > 0, touched[path.Dir(f.Position.File)]:
			l.out.Introduced[f.ID()] = true
		}
	}
	return found
}

// noteUnfinished records and says that the budget did not suffice for all proofs. The findings
// may not show it, because those far from the change are left out.
func (l linter) noteUnfinished(a *analysis) {
	isUnfinished := func(p lint.Place) bool { return p.Kind == lint.Unfinished }
	if l.out.Code.Unfinished || !slices.ContainsFunc(a.places, isUnfinished) {
		return
	}
	l.out.Code.Unfinished = true
	if l.out.Code.Quick {
		l.out.NoteBackground("the hook left some proofs of transactions unfinished; evctl check has a larger budget")
		return
	}
	l.out.NoteUpkeep("some proofs of transactions are unfinished, so their rules keep all baseline entries and exceptions; raise lint.proof-steps in evctl.yaml")
}

// eventNotValidated is a note where there is no schema to validate against.
const eventNotValidated = "lint/event-not-validated"

// lacksSchemas reports whether the project of a file is known to have no schemas.
func (a *analysis) lacksSchemas(file string) bool {
	project, err := a.projectOf(file)
	return err == nil && !project.hasSchemas
}

// answers counts the undecided calls among the findings, and lists the safe calls of
// the reported packages. A call that one build or module leaves undecided is not safe.
func (a *analysis) answers(family *report.Family, found []evctl.Finding) {
	type call struct {
		at       evctl.Position
		question string
	}
	seen := map[call]bool{}
	for _, f := range found {
		if f.Rule == lintrules.Undecided.ID {
			family.Counts["undecided-calls"]++
			seen[call{f.Position, f.Path}] = true
		}
	}
	slices.SortStableFunc(a.safe, func(x, y link.Answer) int {
		return cmp.Or(x.Position.Compare(y.Position), cmp.Compare(x.Question, y.Question))
	})
	for _, s := range a.safe {
		c := call{s.Position, string(s.Question)}
		if !seen[c] && (a.changed == nil || slices.Contains(a.affected, path.Dir(s.Position.File))) {
			seen[c] = true
			family.Counts["safe-calls"]++
			family.Safe = append(family.Safe, report.Proof{Question: c.question, Subject: s.Subject, Position: s.Position, Reason: s.Reason})
		}
	}
}
