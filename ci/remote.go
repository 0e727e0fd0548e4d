package ci

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry"
)

// parallelRequests limits how many subjects are queried at a time.
const parallelRequests = 8

// askRemote compares the checked subjects with the remote registry, and asks whether
// it would accept the new versions that passed the local check.
func (r *run) askRemote(ctx context.Context, s *sides, verdicts []judged) ([]evctl.Finding, error) {
	var mu sync.Mutex
	var found []evctl.Finding
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	for _, subject := range s.looksAt() {
		q := inquiry{sides: s, subject: subject, ours: r.mode(s, subject)}
		if i := slices.IndexFunc(verdicts, func(v judged) bool { return v.subject == subject }); i >= 0 {
			q.passed = verdicts[i].passed
		}
		group.Go(func() error {
			err := q.ask(ctx)
			mu.Lock()
			defer mu.Unlock()
			found = append(found, q.findings...)
			r.notes = append(r.notes, q.notes...)
			return err
		})
	}
	err := group.Wait()
	slices.Sort(r.notes)
	return found, err
}

// An inquiry holds the remote queries for one subject and their results.
type inquiry struct {
	sides    *sides
	subject  string
	ours     evctl.Mode
	passed   []passed
	findings []evctl.Finding
	notes    []string
}

func (q *inquiry) ask(ctx context.Context) error {
	drift, err := q.sides.joined.Drift(ctx, q.subject)
	if err != nil {
		return err
	}
	q.findings = append(q.findings, drift...)
	if err := q.askMode(ctx); err != nil {
		return err
	}
	checker, ok := q.sides.remote.(sources.DryRunner)
	if !ok {
		return nil
	}
	for _, p := range q.passed {
		refused, reason, err := checker.WouldRefuse(ctx, q.subject, p.schema)
		switch {
		case sources.IsNotAsked(err):
			q.notes = append(q.notes, err.Error())
		case err != nil:
			return err
		case refused:
			q.findings = append(q.findings, registry.WouldRefuse(p.schema, reason, evctl.Judgement{Findings: p.strict}))
		}
	}
	return nil
}

func (q *inquiry) askMode(ctx context.Context) error {
	theirs, word, err := q.sides.remote.Mode(ctx, q.subject)
	switch {
	case sources.IsNoMode(err):
		return nil
	case err != nil && word != "":
		q.notes = append(q.notes, fmt.Sprintf("the registry has a mode for %s that evctl does not know: %s", q.subject, word))
		return nil
	case err != nil:
		return err
	}
	at := q.sides.current.SettingsPosition(q.subject, "mode")
	q.findings = append(q.findings, registry.ModeDrift(q.subject, at, q.ours, theirs, word)...)
	notes, err := sources.CheckpointNote(ctx, q.sides.remote, q.subject, word)
	q.notes = append(q.notes, notes...)
	return err
}
