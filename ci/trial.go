package ci

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/alike"
	lintrules "github.com/evctl/evctl/lint/rules"
	"github.com/evctl/evctl/registry/dir"
)

// A Trial is the first check of a repository that adopts the gate.
type Trial struct {
	Report report.Report // of a check of everything, under the new baseline
	Known  int           // findings that the new baseline holds; 0 if there is none
	// Commits counts the last schema commits, at most ten, and Stopped those that the gate would
	// have stopped as pull requests.
	Commits, Stopped int
	// Subjects counts the subjects with a schema to compare. It is set even if the check cannot run.
	Subjects int

	baseline     string // the file
	written      bool
	firstSchemas []string // lines on the published Go types that have no schema
	opaque       int      // subjects that use a type from outside the repository
}

// Lines says in a few lines how the trial ended.
func (t Trial) Lines() []string {
	var lines, errors []string
	warnings := t.Report.Summary.Warning
	for _, group := range alike.Group(t.Report.Findings, func(f evctl.Finding) ([4]any, bool) {
		return [4]any{f.Rule, f.Subject, f.Cause, f.Severity}, f.Cause != "" && !f.Waived()
	}) {
		switch f := group[0]; {
		case f.Severity == evctl.Error && !f.Waived():
			errors = append(errors, fmt.Sprintf("%s: error: %s [%s]", f.Position, f.Message, f.Rule))
		case f.Severity == evctl.Warning:
			warnings -= len(group) - 1
		}
	}
	lines = text.Shorten(errors, "errors")
	counts := []string{text.Count(t.Subjects, "subject", "subjects") + " to compare"}
	if t.Subjects == 0 {
		counts[0] += " (no schema is protected yet)"
	} else if t.opaque > 0 {
		counts[0] += fmt.Sprintf(" (%d with types from outside the repository, whose content is not compared)", t.opaque)
	}
	if len(errors) > 0 {
		counts = append(counts, text.Count(len(errors), "error", "errors")+" to fix or exclude")
	} else if t.Subjects > 0 {
		counts = append(counts, "no errors")
	}
	if warnings > 0 {
		counts = append(counts, text.Count(warnings, "warning", "warnings"))
	}
	if len(errors)+warnings > 0 {
		counts[len(counts)-1] += "; evctl check --all -v explains each"
	}
	lines = append(lines, strings.Join(counts, ", "))
	if t.Known > 0 {
		verb := "recorded"
		if !t.written {
			verb = "would record"
		}
		lines = append(lines, fmt.Sprintf("%s %s of the base branch as known in %s", verb, text.Count(t.Known, "finding", "findings"), t.baseline))
	}
	isUnread := func(f evctl.Finding) bool { // a gap with a key is only one import or function
		return f.Rule == lintrules.NotAnalysed.ID && f.Severity == evctl.Warning && f.Key == ""
	}
	if i := slices.IndexFunc(t.Report.Findings, isUnread); i >= 0 { // CI may read that code, and find what the baseline lacks
		f := t.Report.Findings[i]
		lines = append(lines, fmt.Sprintf("%s: warning: %s", f.Position, f.Message), "  "+f.Remedy+"; then run evctl check --baseline write")
	}
	lines = append(lines, pythonRemedies(t.Report.Findings)...)
	if t.Commits > 0 && t.Subjects > 0 {
		last := fmt.Sprintf("of the last %s, the check would have stopped %d", text.Count(t.Commits, "schema commit", "schema commits"), t.Stopped)
		if t.Stopped > 0 {
			last += "; evctl accept lets an intended break pass"
		}
		lines = append(lines, last)
	}
	return append(lines, t.firstSchemas...)
}

// Try checks everything, and tries the gate on the last schema commits. If the base branch has
// no configuration and its findings fail the check, they become the first baseline, which is
// written if o.WriteBaseline is set. So do the old breaks in a remote registry that the change
// connects. A file that cannot be checked stays an error.
func Try(ctx context.Context, o Options) (t Trial, err error) {
	write := o.WriteBaseline
	o.All, o.WriteBaseline = true, false
	if o.Config != nil {
		t.Subjects, t.opaque = countSubjects(ctx, o.Config)
	}
	g, err := openGate(ctx, o)
	if err != nil {
		return t, publicError(err)
	}
	defer g.close()
	g.engine.Tools.ListTypes = true
	out, waiver, err := g.judge(ctx, g.scope)
	if err != nil {
		return t, withHints(err)
	}
	t = Trial{Report: out, Subjects: t.Subjects, opaque: t.opaque, baseline: g.policy.Config.BaselineFile(), written: write}
	t.firstSchemas = g.firstSchemas
	if t.Known, err = waiver.FirstBaseline(ctx, &t.Report, write); err != nil {
		return t, publicError(err)
	}
	if !o.NoForecast {
		t.Commits, t.Stopped = g.replay(ctx, waiver.Registries.Head)
	}
	return t, ctx.Err()
}

// countSubjects counts the subjects of the work tree that can be read, and those of them with an opaque type.
func countSubjects(ctx context.Context, cfg *config.Config) (count, opaque int) {
	registry, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg))
	if err != nil {
		return 0, 0
	}
	for _, name := range registry.Subjects() {
		if schema, err := registry.Get(ctx, evctl.SchemaRef{Subject: name}); err == nil {
			count++
			if len(schema.Opaque) > 0 {
				opaque++
			}
		}
	}
	return count, opaque
}

// The number of commits to try, and of those to look for them in.
const triedCommits, searchedCommits = 10, 200

// replay checks the last schema commits as pull requests. It ends at a commit that cannot be
// checked, as in a shallow clone.
func (g *gate) replay(ctx context.Context, current *dir.Registry) (commits, stopped int) {
	var pathspecs []string
	if g.policy.Config.Registry.Dir != "" {
		pathspecs = append(pathspecs, path.Join(g.policy.Config.Registry.Dir, "*"))
	}
	wildcard := regexp.MustCompile(`\{[^}]*\}|\*\*/?`)
	for _, layout := range g.policy.Config.Schemas {
		pathspecs = append(pathspecs, wildcard.ReplaceAllString(layout.Path, "*"))
	}
	for _, subject := range current.Subjects() { // the search finds further files
		if folder := git.PlaceOf(current.SettingsPosition(subject, "").File); !slices.Contains(pathspecs, folder) {
			pathspecs = append(pathspecs, folder)
		}
	}
	if len(pathspecs) == 0 {
		return 0, 0
	}
	steps, _ := git.LastSteps(ctx, g.change.Repo, searchedCommits, pathspecs)
	for _, step := range steps {
		changes, err := step.Changes(ctx, g.change.Repo)
		if err != nil || commits == triedCommits {
			break
		}
		if !slices.ContainsFunc(changes, func(c git.Change) bool { _, ok := current.SubjectOf(c.Path); return ok }) {
			continue
		}
		stops, err := g.wouldStop(ctx, step, changes)
		if err != nil {
			break
		}
		commits++
		if stops {
			stopped++
		}
	}
	return commits, stopped
}

// wouldStop checks the schemas of a commit against its parent, with today's configuration on both sides.
func (g *gate) wouldStop(ctx context.Context, step git.Step, edits []git.Change) (bool, error) {
	c, err := change.OfCommit(ctx, g.change.Repo, step.Parent, step.Commit, edits)
	if err != nil {
		return false, err
	}
	cfg := g.policy.Config
	past := &gate{options: Options{Config: cfg}, engine: g.offlineEngine(), change: c, policy: policy.Fixed(c, cfg)}
	selected := check.Selection{Only: []string{"parse", "schema", "compat", "registry"}}
	out, _, err := past.judge(ctx, check.Scope{Parts: check.Everything, Rules: selected})
	// A configured path that matches no file yet is no fault of the commit.
	out.Findings = slices.DeleteFunc(out.Findings, func(f evctl.Finding) bool { return f.Position.File == cfg.File })
	return ExitCode(out, nil, cfg.FailOn) != ExitClean, err
}
