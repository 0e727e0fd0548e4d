package ci

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
)

// A form is what an exception, an accepted break or the baseline records of a finding. A later,
// compatible version can give the same break another fingerprint or digest.
type form struct{ fingerprint, digest string }

// traceBreaks adds their earlier forms to the breaks that are not recorded in their present one.
func (r *run) traceBreaks(ctx context.Context, s *sides, found []evctl.Finding) error {
	recorded := map[form]bool{}
	for _, e := range slices.Concat(r.accepted.Entries, r.accepted.gone.Entries) {
		for _, record := range e.Records {
			recorded[form{record.Fingerprint, record.Digest}] = true
		}
	}
	if r.waivers.file != nil {
		for _, e := range r.waivers.file.Exceptions {
			if e.Match.Digest != "" && e.ClosedAt.IsZero() {
				recorded[form{e.Match.Fingerprint, e.Match.Digest}] = true
			}
		}
	}
	if r.options.All {
		if known, _ := readBaseline(r.scope.current, r.config.BaselineFile()); known != nil {
			for _, e := range known.Entries {
				recorded[form{fingerprint: e.ID}] = true
			}
		}
	}
	if len(recorded) == 0 {
		return nil
	}
	open := map[string][]*evctl.Finding{}
	ofSubject := map[string][]evctl.Finding{}
	for i, f := range found {
		ofSubject[f.Subject] = append(ofSubject[f.Subject], f)
		if familyOf(f) == "compat" && f.Digest != "" && !recorded[form{f.ID(), f.Digest}] && (!recorded[form{fingerprint: f.ID()}] || len(r.accepted.Entries) > 0) {
			open[f.Subject] = append(open[f.Subject], &found[i])
		}
	}
	for subject, breaks := range open {
		if err := r.traceSubject(ctx, s, breaks, ofSubject[subject]); err != nil {
			return err
		}
	}
	return nil
}

// traceSubject goes back through the published states for as long as they have one of the breaks.
func (r *run) traceSubject(ctx context.Context, s *sides, breaks []*evctl.Finding, all []evctl.Finding) error {
	subject := breaks[0].Subject
	history, err := s.git.States(ctx, subject)
	if err != nil {
		return err
	}
	declared, err := r.readers(ctx, s)
	if err != nil {
		return err
	}
	q := decide.NewQuestion(r.config, subject, s.current.Settings(subject))
	q.Consumers, q.History = declared.Readers(subject), true
	for last := len(history) - 1; last > 0 && len(breaks) > 0; last-- {
		broken := map[int]bool{}
		for _, f := range breaks {
			for _, version := range brokenBy(*f) {
				broken[version] = true
			}
		}
		q.New = history[last].Schema
		q.Old = retire(decide.Schemas(history[:last]), func(version int) bool { return q.Mode.All && len(broken) > 0 && !broken[version] })
		answer, err := r.ask(ctx, q)
		if err != nil {
			return err
		}
		if answer.Verdict == evctl.Invalid {
			continue
		}
		index := newFindingIndex(answer.Findings).beside(all)
		breaks = slices.DeleteFunc(breaks, func(f *evctl.Finding) bool {
			was, has := index.take(*f)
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

// brokenBy returns the published versions that a finding is about.
func brokenBy(f evctl.Finding) []int {
	if f.Old != nil {
		return append(slices.Clip(f.Breaks), f.Old.Version)
	}
	return f.Breaks
}

// traceCalls takes the earlier forms from each call that the change adds to a function: what was
// recorded for the whole function covers only the calls that the base branch has.
func (r *run) traceCalls(ctx context.Context, s *sides, found []evctl.Finding) error {
	calls := slices.DeleteFunc(slices.Clone(found), func(f evctl.Finding) bool { return f.Site == "" })
	recorded := r.waivers.file != nil || exists(r.scope.current, r.config.BaselineFile())
	changed := slices.ContainsFunc(slices.Collect(maps.Keys(r.scope.changed)), isGo)
	if len(calls) == 0 || !recorded || !changed || r.scope.tip == "" {
		return nil
	}
	old, err := r.baseFindings(ctx, s, r.scope.published, calls)
	if err != nil {
		return fmt.Errorf("check the base branch for the calls that are known: %w", err)
	}
	index := newFindingIndex(old)
	for i, f := range found {
		if f.Site != "" && len(index.byKey[f.Site]) == 0 {
			found[i].FormerIDs, found[i].FormerPaths, found[i].FormerSubjects = nil, nil, nil
		}
	}
	return nil
}
