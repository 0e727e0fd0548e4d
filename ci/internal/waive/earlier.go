package waive

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/schemas"
	"github.com/evctl/evctl/internal/app/decide"
)

// traceBreaks adds their earlier forms to the breaks that are not recorded in their present one.
// Tracing compares a subject's history, so it is limited to breaks that a record could cover.
func (w *Waiver) traceBreaks(ctx context.Context) error {
	found := w.out.Findings
	records := newRecordSet(w.records(), found)
	open := map[string][]*evctl.Finding{}
	ofSubject := map[string][]evctl.Finding{}
	for i, f := range found {
		ofSubject[f.Subject] = append(ofSubject[f.Subject], f)
		if isBreak(f) && records.mayHaveEarlierForm(f) {
			open[f.Subject] = append(open[f.Subject], &found[i])
		}
	}
	for subject, breaks := range open {
		if err := w.traceSubject(ctx, breaks, ofSubject[subject]); err != nil {
			return err
		}
	}
	return nil
}

func isBreak(f evctl.Finding) bool { return finding.Family(f) == "compat" && f.Digest != "" }

// traceSubject goes back through the published states for as long as they have one of the breaks.
func (w *Waiver) traceSubject(ctx context.Context, breaks []*evctl.Finding, all []evctl.Finding) error {
	subject := breaks[0].Subject
	history, err := w.Registries.Published.States(ctx, subject)
	if err != nil {
		return err
	}
	declared, err := w.out.Consumers(ctx)
	if err != nil {
		return err
	}
	q := decide.NewQuestion(w.Policy.Config, subject, w.Registries.Head.Settings(subject))
	q.Consumers, q.History = declared.Readers(subject), true
	for last := len(history) - 1; last > 0 && len(breaks) > 0; last-- {
		broken := map[int]bool{}
		for _, f := range breaks {
			for _, version := range finding.BrokenVersions(*f) {
				broken[version] = true
			}
		}
		q.New = history[last].Schema
		q.Old = schemas.Retire(decide.Schemas(history[:last]), func(version int) bool { return q.Mode.All && len(broken) > 0 && !broken[version] })
		answer, err := schemas.Compare(ctx, w.Tools, q)
		if err != nil {
			return err
		}
		if answer.Verdict == evctl.Invalid {
			continue
		}
		index := finding.NewIndex(answer.Findings).Beside(all)
		breaks = slices.DeleteFunc(breaks, func(f *evctl.Finding) bool {
			was, has := index.Take(*f)
			if has && was.ID() != f.ID() && !slices.Contains(f.FormerIDs, was.ID()) {
				f.FormerIDs = append(slices.Clip(f.FormerIDs), was.ID())
			}
			if has && !slices.Contains(f.FormerDigests, was.Digest) {
				f.FormerDigests = append(f.FormerDigests, was.Digest)
			}
			return !has
		})
	}
	return nil
}

// traceCalls takes the earlier forms from each call that the change adds to a function: what was
// recorded for the whole function covers only the calls that the base branch has.
func (w *Waiver) traceCalls(ctx context.Context) error {
	found := w.out.Findings
	calls := finding.Filter(found, func(f evctl.Finding) bool { return f.Site != "" })
	recorded := w.Policy.Exceptions != nil || change.Exists(w.Change.Head.Files, w.Policy.Config.BaselineFile())
	changed := w.Change.Touches(change.IsGo)
	if len(calls) == 0 || !recorded || !changed || !w.Change.HasBase() {
		return nil
	}
	old, err := w.out.BaseFindings(ctx, calls)
	if err != nil {
		return fmt.Errorf("check the base branch for the calls that are known: %w", err)
	}
	index := finding.NewIndex(old)
	for i, f := range found {
		if f.Site != "" && index.First(f.Site) == nil {
			found[i].FormerIDs = nil
			found[i].FormerPaths = nil
			found[i].FormerSubjects = nil
		}
	}
	return nil
}
