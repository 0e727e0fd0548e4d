package ci

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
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
	for _, v := range verdicts {
		q := inquiry{sides: s, judged: v, ours: r.mode(s, v.subject), registry: r.config.Registry, breaks: r.accepted.Entries}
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
	judged   judged
	ours     evctl.Mode
	registry config.Registry
	breaks   publish.Breaks
	findings []evctl.Finding
	notes    []string
}

func (q *inquiry) ask(ctx context.Context) error {
	if len(q.judged.remote) == 0 {
		return nil // see unregistered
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
	checker, ok := q.sides.remote.(sources.DryRunner)
	if !ok {
		return nil
	}
	for _, p := range q.judged.passed {
		if findSame(ctx, q.judged.remote, p.schema) != nil {
			continue
		}
		refused, reason, err := q.wouldRefuse(ctx, checker, p.schema)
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

func (q *inquiry) wouldRefuse(ctx context.Context, checker sources.DryRunner, s *evctl.Schema) (refused bool, reason string, err error) {
	submitted, err := q.withRemoteRefs(ctx, s)
	if err != nil {
		return false, "", err
	}
	return checker.WouldRefuse(ctx, q.judged.subject, submitted)
}

// withRemoteRefs returns a schema whose references have the remote registry's version
// numbers, and the names that its text uses. A reference that the registry lacks has no subject.
func (q *inquiry) withRemoteRefs(ctx context.Context, s *evctl.Schema) (*evctl.Schema, error) {
	written := map[string]string{}
	if doc, err := jsondoc.Parse(s.File, s.Text); s.Format == evctl.JSON && err == nil {
		for _, ref := range jsonschema.Refs(doc, s.BaseURI()) {
			written[ref.URI], _, _ = strings.Cut(ref.Raw, "#")
		}
	}
	out := *s
	out.Refs = map[string]*evctl.Schema{}
	for name, ref := range s.Refs {
		target := *ref
		target.SchemaRef, target.Refs = evctl.SchemaRef{}, s.Refs
		if subject, _ := q.sides.current.SubjectOf(ref.File); subject != "" {
			versions, err := q.sides.remote.Versions(ctx, subject)
			if err != nil {
				return nil, err
			}
			if same := findSame(ctx, versions, &target); same != nil {
				target.SchemaRef = same.SchemaRef
			}
		}
		out.Refs[cmp.Or(written[name], name)] = &target
	}
	return &out, nil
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
