package decide

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/registry/rules"
)

// DiffOfBranch joins the changes that a check has listed into one changelog.
func DiffOfBranch(r *report.Report) *report.Changelog {
	all := newChangelog(evctl.Compatible)
	all.Tool, all.Old, all.New = r.Tool, r.Against.Name, "the work tree"
	for _, s := range r.Subjects {
		if s.Kind != report.Changed {
			summary := "subject " + s.Subject + " " + string(s.Kind)
			all.Changes = append(all.Changes, report.Change{Kind: s.Kind, Path: s.Subject, Summary: summary, Breaks: []evctl.Direction{}})
		}
		for _, log := range s.Versions {
			if worse(log.Backward, log.Forward) == evctl.Invalid {
				log = newChangelog(evctl.Undecided)
				log.Changes = []report.Change{{Kind: report.Changed, Summary: "not compared: a version does not load", Breaks: []evctl.Direction{}, Undecided: true}}
			}
			if len(log.Changes)+len(log.Elsewhere) == 0 && len(s.Imports) > 0 {
				summary := s.Subject + ": refers to the changed " + strings.Join(s.Imports, ", ")
				all.Changes = append(all.Changes, report.Change{Kind: report.Changed, Path: s.Subject, Summary: summary, Breaks: []evctl.Direction{}})
			}
			joinChangelog(all, s.Subject, log)
		}
	}
	for _, f := range r.Findings {
		isListed := evctl.Rule{ID: f.Rule}.Family() == "compat"
		matters := f.Severity == evctl.Error || f.Rule == rules.NotChecked.ID
		if isListed || !matters || f.Baseline != nil {
			continue
		}
		log := newChangelog(evctl.Undecided)
		if f.Digest != "" { // a removal, or an edit of what is published
			log = newChangelog(evctl.Incompatible)
		}
		log.Elsewhere = append(log.Elsewhere, report.Identify(f))
		joinChangelog(all, f.Subject, log)
	}
	return all
}

func newChangelog(verdict evctl.Verdict) *report.Changelog {
	return &report.Changelog{Version: 1, Changes: []report.Change{}, Elsewhere: []report.Identified{}, Backward: verdict, Forward: verdict}
}

// joinChangelog adds the changes of one subject, each after the subject's name.
func joinChangelog(all *report.Changelog, subject string, log *report.Changelog) {
	for _, c := range log.Changes {
		c.Path = subject + "#" + c.Path
		c.Summary = subject + ": " + c.Summary
		all.Changes = append(all.Changes, c)
	}
	all.Backward = worse(all.Backward, log.Backward)
	all.Forward = worse(all.Forward, log.Forward)
	all.Elsewhere = append(all.Elsewhere, log.Elsewhere...)
}
