package ci

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/registry"
)

// parallelRequests limits how many subjects are queried at a time.
const parallelRequests = 8

// askRemote compares the checked subjects with the remote registry, and asks whether
// it would accept the new versions that passed the local check.
func (r *run) askRemote(ctx context.Context, s *sides, verdicts []judged) ([]evctl.Finding, error) {
	known := map[string][]*evctl.Schema{}
	var subjects []string
	for _, v := range verdicts {
		if subjects = append(subjects, v.subject); !v.unreadable {
			known[v.subject] = v.remote
		}
	}
	plan, err := publish.NewPlan(ctx, r.config, s.current, s.remote, subjects, known, func(string) {})
	if err != nil {
		return nil, err
	}
	found, notes := plan.Findings(ctx, r.accepted.Entries)
	r.notes = append(r.notes, notes...)
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	for _, v := range verdicts {
		q := inquiry{sides: s, plan: plan, judged: v, ours: r.mode(s, v.subject), registry: r.config.Registry, breaks: r.accepted.Entries}
		group.Go(func() error {
			err := q.ask(ctx)
			mu.Lock()
			defer mu.Unlock()
			found = append(found, q.findings...)
			r.notes = append(r.notes, q.notes...)
			return err
		})
	}
	err = group.Wait()
	slices.Sort(r.notes)
	return found, err
}

// An inquiry holds the remote queries for one subject and their results.
type inquiry struct {
	sides    *sides
	plan     *publish.Plan
	judged   judged
	ours     evctl.Mode
	registry config.Registry
	breaks   publish.Breaks
	findings []evctl.Finding
	notes    []string
}

func (q *inquiry) ask(ctx context.Context) error {
	if len(q.judged.remote) == 0 {
		return q.askVersions(ctx) // see also unregistered
	}
	drift, err := registry.Join(loaded(q.judged.known), loaded(q.judged.remote)).Drift(ctx, q.judged.subject)
	if err != nil {
		return err
	}
	q.excuseDrift(drift)
	q.findings = append(q.findings, drift...)
	newest, obstacle, err := q.obstacle(ctx)
	if err != nil {
		return err
	}
	if obstacle == nil || !obstacle.Lifted() {
		if err := q.askMode(ctx); err != nil {
			return err
		}
	}
	if obstacle != nil {
		return q.noteObstacle(ctx, newest, obstacle)
	}
	return q.askVersions(ctx)
}

// askVersions asks whether the registry would take the versions that a push would send.
func (q *inquiry) askVersions(ctx context.Context) error {
	checker, ok := q.sides.remote.(sources.DryRunner)
	if !ok {
		return nil
	}
	for _, p := range q.judged.passed {
		refused, reason, err := q.wouldRefuse(ctx, checker, p.schema)
		switch {
		case err != nil && len(q.judged.remote) == 0: // not every registry answers for a new subject, which has a note already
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

func (q *inquiry) wouldRefuse(ctx context.Context, checker sources.DryRunner, s *evctl.Schema) (refused bool, reason string, err error) {
	submitted := q.plan.Submission(q.judged.subject, s)
	if submitted == nil {
		return false, "", nil
	}
	return checker.WouldRefuse(ctx, q.judged.subject, submitted)
}

// findSame returns the version with the content of s, or nil.
func findSame(ctx context.Context, versions []*evctl.Schema, s *evctl.Schema) *evctl.Schema {
	key := sameschema.Key(ctx, s)
	for _, v := range slices.Backward(versions) {
		if sameschema.Key(ctx, v) == key {
			return v
		}
	}
	return nil
}

// loaded is the versions of one subject as a source for Drift, which never calls Get.
type loaded []*evctl.Schema

func (l loaded) Versions(context.Context, string) ([]*evctl.Schema, error) { return l, nil }

func (loaded) Get(context.Context, evctl.SchemaRef) (*evctl.Schema, error) {
	return nil, evctl.ErrNotFound
}

func (q *inquiry) askMode(ctx context.Context) error {
	theirs, word, err := q.sides.remote.Mode(ctx, q.judged.subject)
	switch {
	case sources.IsNoMode(err):
		return nil
	case err != nil && word != "":
		q.notes = append(q.notes, fmt.Sprintf("the registry has a mode for %s that evctl does not know: %s", q.judged.subject, word))
		return nil
	case err != nil:
		return err
	}
	at := q.sides.current.SettingsPosition(q.judged.subject, "mode")
	if !q.expectsMode(theirs) {
		q.findings = append(q.findings, registry.ModeDrift(q.judged.subject, at, q.ours, theirs, word)...)
	}
	notes, err := sources.CheckpointNote(ctx, q.sides.remote, q.judged.subject, word)
	q.notes = append(q.notes, notes...)
	return err
}
