package schemas

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/registry"
)

// parallelRequests limits how many subjects are queried at a time.
const parallelRequests = 8

// askRemote compares the checked subjects with the remote registry, and asks whether
// it would accept the new versions that passed the local check.
func (r ruleChecker) askRemote(ctx context.Context, verdicts []subjectResult) ([]evctl.Finding, error) {
	known := map[string][]*evctl.Schema{}
	var subjects []string
	for _, v := range verdicts {
		subjects = append(subjects, v.subject)
		if !v.unreadable {
			known[v.subject] = v.remote
		}
	}
	plan, err := publish.NewPlan(ctx, r.Policy.Config, r.Registries.Head, r.Registries.Remote, subjects, known, func(string) {})
	if err != nil {
		return nil, err
	}
	found, notes := plan.Findings(ctx, r.Policy.Accepted.Entries)
	r.out.NoteUpkeep(notes...)
	if _, canAsk := r.Registries.Remote.(sources.DryRunner); !canAsk && plan.Pending() > 0 {
		r.out.Families.Saw("registry", "unasked-versions", plan.Pending())
	}
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	for _, v := range verdicts {
		q := inquiry{registries: r.Registries, plan: plan, result: v, ours: r.Mode(v.subject), registry: r.Policy.Config.Registry, breaks: r.Policy.Accepted.Entries}
		group.Go(func() error {
			err := q.ask(ctx)
			mu.Lock()
			defer mu.Unlock()
			found = append(found, q.findings...)
			r.out.Notes = append(r.out.Notes, q.notes...)
			return err
		})
	}
	err = group.Wait()
	slices.Sort(r.out.Notes)
	return found, err
}

// An inquiry holds the remote queries for one subject and their results.
type inquiry struct {
	registries check.Registries
	plan       *publish.Plan
	result     subjectResult
	ours       evctl.Mode
	registry   config.Registry
	breaks     publish.Breaks
	findings   []evctl.Finding
	notes      []string
}

func (q *inquiry) ask(ctx context.Context) error {
	if len(q.result.remote) == 0 {
		return q.askVersions(ctx) // see also unregistered
	}
	drift, err := registry.Join(loaded(q.result.known), loaded(q.result.remote)).Drift(ctx, q.result.subject)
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
	checker, ok := q.registries.Remote.(sources.DryRunner)
	if !ok {
		return q.warnOfStrict(ctx)
	}
	for _, p := range q.result.passed {
		refused, reason, err := q.wouldRefuse(ctx, checker, p.schema)
		if refused && p.compareFully != nil { // an old break may explain the refusal
			full, err := p.compareFully(ctx)
			if err != nil {
				return err
			}
			refused, p.strict = !decide.HasError(full.Findings), full.Strict
		}
		switch {
		case err != nil && len(q.result.remote) == 0: // not every registry answers for a new subject, which has a note already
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
	submitted := q.plan.Submission(q.result.subject, s)
	if submitted == nil {
		return false, "", nil
	}
	return checker.WouldRefuse(ctx, q.result.subject, submitted)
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
	theirs, word, err := q.registries.Remote.Mode(ctx, q.result.subject)
	switch {
	case sources.IsNoMode(err):
		return nil
	case err != nil && word != "":
		q.notes = append(q.notes, fmt.Sprintf("the registry has a mode for %s that evctl does not know: %s", q.result.subject, word))
		return nil
	case err != nil:
		return err
	}
	at := q.registries.Head.SettingsPosition(q.result.subject, "mode")
	if !q.expectsMode(theirs) {
		q.findings = append(q.findings, registry.ModeDrift(q.result.subject, at, q.ours, theirs, word)...)
	}
	notes, err := sources.CheckpointNote(ctx, q.registries.Remote, q.result.subject, word)
	q.notes = append(q.notes, notes...)
	return err
}
