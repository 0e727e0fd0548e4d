package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// A Gap is a file that was not checked. Every gap ends as a finding: the one that states its
// cause, or else registry/not-checked.
type Gap struct {
	File      string
	Family    string // that should have checked it
	Subject   string // if it is a version
	Cause     string
	Remedy    string         // besides excluding the file
	At        evctl.Position // if more is known than the file
	Unchanged bool           // the change does not touch the file: only a warning
	Dangling  bool           // a local reference leads nowhere: registry/ref-unresolved
	NoExclude bool           // the advice does not offer exclude
	// Unavoidable says that nothing published can be compared with the file: a warning of its own.
	Unavoidable bool
}

// ExplainedBy reports whether a finding states the cause of the gap.
func (g Gap) ExplainedBy(f evctl.Finding) bool {
	samePlace := f.Position.File == g.File || g.Subject != "" && f.Subject == g.Subject
	return samePlace && !g.Unavoidable && finding.BlockedFamily(f) == g.Family
}

// reportGaps returns a finding for each gap that no error accounts for, marks the
// errors that do as introduced, and counts the gaps of each family.
func (r *Result) reportGaps() []evctl.Finding {
	blocking := finding.Filter(r.Findings, func(f evctl.Finding) bool { return finding.BlockedFamily(f) != "" && f.Severity == evctl.Error })
	var added []evctl.Finding
	seen := map[string]bool{}
	for _, g := range r.Gaps {
		selected := r.Input.Scope.Rules.Family(g.Family) || slices.Contains(r.Input.Scope.Rules.Only, registryrules.NotChecked.ID)
		if seen[g.File] || !selected {
			continue
		}
		seen[g.File] = true
		r.Families.missed(g.Family)
		explained := false
		for _, f := range blocking {
			if g.ExplainedBy(f) {
				explained = true
				r.Introduced[f.ID()] = r.Introduced[f.ID()] || !g.Unchanged
			}
		}
		if !explained && !slices.Contains(r.Input.Scope.Rules.Skip, registryrules.NotChecked.ID) {
			if g.Family == "compat" && g.At.File == "" && !g.Unchanged {
				r.SchemaChanged()
			}
			f := g.finding()
			r.Introduced[f.ID()] = !g.Unchanged
			added = append(added, f)
		}
	}
	return added
}

func (g Gap) finding() evctl.Finding {
	f := registryrules.NotChecked.At(evctl.Position{File: g.File}, "not checked: %s", g.Cause)
	f.Subject, f.Key = g.Subject, g.File
	f.Remedy = fmt.Sprintf("%s, or add %q to exclude in evctl.yaml", cmp.Or(g.Remedy, "fix the cause"), g.File)
	if g.At.File != "" {
		f.Position = g.At
		f.Message = fmt.Sprintf("%s: %s", g.File, g.Cause)
		f.Remedy = g.Remedy
	}
	if g.Dangling {
		f.FormerRule, f.FormerIDs = f.Rule, []string{f.ID()}
		f.Rule = registryrules.RefUnresolved.ID
	}
	if g.Unavoidable || g.NoExclude {
		f.Remedy = g.Remedy
	}
	if g.Unchanged || g.Unavoidable {
		f.Severity = evctl.Warning
	}
	return f
}

// SchemaChanged withdraws the reason of the families that were skipped because no subject changed.
func (r *Result) SchemaChanged() {
	for _, name := range []string{"parse", "schema", "registry", "envelope"} {
		if r.Input.Scope.Rules.Family(name) && r.Families[name].State == report.NotLookedAt {
			r.Families[name].Note = ""
		}
	}
}
