package ci

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/alike"
	"github.com/evctl/evctl/registry/dir"
)

// A Trial is the first check of a repository that adopts the gate.
type Trial struct {
	Report report.Report // of a check of everything, under the new baseline
	Known  int           // findings that the new baseline holds; 0 if there is none
	// Commits counts the last schema commits, at most ten, and Stopped those that the gate would
	// have stopped as pull requests.
	Commits, Stopped int

	baseline string // the file
	written  bool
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
	counts := []string{"no errors"}
	if len(errors) > 0 {
		counts[0] = text.Count(len(errors), "error", "errors") + " to fix or exclude"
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
	if t.Commits > 0 {
		last := fmt.Sprintf("of the last %s, the check would have stopped %d", text.Count(t.Commits, "schema commit", "schema commits"), t.Stopped)
		if t.Stopped > 0 {
			last += "; evctl accept lets an intended break pass"
		}
		lines = append(lines, last)
	}
	return lines
}

// Try checks everything, and tries the gate on the last schema commits. If the base branch has
// no configuration and its findings fail the check, they become the first baseline, which is
// written if o.WriteBaseline is set. A file that cannot be checked stays an error.
func Try(ctx context.Context, o Options) (t Trial, err error) {
	write := o.WriteBaseline
	o.All, o.WriteBaseline = true, false
	r, err := begin(ctx, o)
	if err != nil {
		return t, err
	}
	defer r.scope.repo.Close()
	s, out, err := r.report(ctx)
	if err != nil {
		return t, reached(err)
	}
	t = Trial{Report: out, baseline: r.config.BaselineFile(), written: write}
	if t.Known, err = r.firstBaseline(ctx, s, &t.Report, write); err != nil {
		return t, err
	}
	t.Commits, t.Stopped = r.replay(ctx, s.current)
	return t, ctx.Err()
}

func (r *run) firstBaseline(ctx context.Context, s *sides, out *report.Report, write bool) (known int, err error) {
	name := r.config.BaselineFile()
	if r.basePolicy().File != "" || exists(r.scope.current, name) || exists(r.scope.published, name) {
		return 0, nil
	}
	eligible, err := r.onBaseBranch(ctx, s, out.Findings)
	if err != nil {
		return 0, err
	}
	eligible = slices.DeleteFunc(slices.Clone(eligible), func(f evctl.Finding) bool {
		return f.Rule == "" || blockedFamily(f) != "" || blinds(f) || f.Severity <= evctl.Info || familyOf(f) == "exception"
	})
	if !slices.ContainsFunc(eligible, func(f evctl.Finding) bool { return !f.Waived() && r.config.FailOn.Fails(f.Severity) }) {
		return 0, nil
	}
	owner, err := r.owners()
	if err != nil {
		return 0, err
	}
	file := baseline.First(eligible, r.options.Now, owner)
	file.Mark(out.Findings)
	out.Summarize()
	if write {
		err = r.saveBaseline(ctx, file)
	}
	return len(file.Entries), err
}

// The number of commits to try, and of those to look for them in.
const triedCommits, searchedCommits = 10, 200

// replay checks the last schema commits as pull requests. It ends at a commit that cannot be
// checked, as in a shallow clone.
func (r *run) replay(ctx context.Context, current *dir.Registry) (commits, stopped int) {
	var pathspecs []string
	if r.config.Registry.Dir != "" {
		pathspecs = append(pathspecs, path.Join(r.config.Registry.Dir, "*"))
	}
	wildcard := regexp.MustCompile(`\{[^}]*\}|\*\*/?`)
	for _, layout := range r.config.Schemas {
		pathspecs = append(pathspecs, wildcard.ReplaceAllString(layout.Path, "*"))
	}
	if len(pathspecs) == 0 {
		return 0, 0
	}
	steps, _ := git.LastSteps(ctx, r.scope.repo, searchedCommits, pathspecs)
	for _, step := range steps {
		changes, err := step.Changes(ctx, r.scope.repo)
		if err != nil || commits == triedCommits {
			break
		}
		if !slices.ContainsFunc(changes, func(c git.Change) bool { _, ok := current.SubjectOf(c.Path); return ok }) {
			continue
		}
		stops, err := r.wouldStop(ctx, step, changes)
		if err != nil {
			break
		}
		if commits++; stops {
			stopped++
		}
	}
	return commits, stopped
}

// wouldStop checks the schemas of a commit against its parent, with this run's configuration on both sides.
func (r *run) wouldStop(ctx context.Context, step git.Step, changes []git.Change) (bool, error) {
	before, err := r.scope.repo.Tree(ctx, step.Parent)
	after, afterErr := r.scope.repo.Tree(ctx, step.Commit)
	if err := cmp.Or(err, afterErr); err != nil {
		return false, err
	}
	old, now := git.Files{Tree: before}, git.Files{Tree: after}
	s := &scope{repo: r.scope.repo, layout: r.scope.layout, tip: step.Parent, since: step.Parent, published: old, ancestor: old, current: now, unignored: now, protoLog: &protoLog{}}
	s.setChanges(changes)
	selected := selection{only: []string{"parse", "schema", "compat", "registry"}}
	past := &run{options: Options{Config: r.config, Offline: true, Now: r.options.Now}, config: r.config, written: r.config, base: r.config,
		selected: selected, scope: s, decider: r.decider, compiler: r.compiler, ledger: newLedger(selected), coverage: newCoverage()}
	_, out, err := past.report(ctx)
	// A configured path that matches no file yet is no fault of the commit.
	out.Findings = slices.DeleteFunc(out.Findings, func(f evctl.Finding) bool { return f.Position.File == r.config.File })
	return ExitCode(out, nil, r.config.FailOn) != ExitClean, err
}
