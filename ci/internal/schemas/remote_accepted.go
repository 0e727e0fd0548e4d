package schemas

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
)

// obstacle returns the subject's newest version if the remote registry lacks it and an
// accepted break stands in its way.
func (q *inquiry) obstacle(ctx context.Context) (*evctl.Schema, *publish.Obstacle, error) {
	if q.breaks.Since(q.result.subject, 0) == "" {
		return nil, nil, nil
	}
	versions, err := q.registries.Head.Versions(ctx, q.result.subject)
	if err != nil || len(versions) == 0 {
		return nil, nil, err
	}
	newest := versions[len(versions)-1]
	if findSame(ctx, q.result.remote, newest) != nil {
		return nil, nil, nil
	}
	o, err := q.breaks.Obstacle(ctx, q.registries.Remote, q.result.subject, slices.Concat(q.result.known, versions), q.result.remote)
	return newest, o, err
}

// noteObstacle says whether the registry would refuse a version for an accepted break. That
// is no finding: only an administrator of the registry can change it, after the merge.
func (q *inquiry) noteObstacle(ctx context.Context, s *evctl.Schema, o *publish.Obstacle) error {
	if o.Lifted() {
		q.notes = append(q.notes, fmt.Sprintf("the registry's level for %s is %s, which lets %s in: run evctl registry push, then set the level back", q.result.subject, o.Level, o.ID))
		return nil
	}
	verdict := "may refuse"
	if checker, ok := q.registries.Remote.(sources.DryRunner); ok {
		refused, _, err := q.wouldRefuse(ctx, checker, s)
		switch {
		case refused:
			verdict = "would refuse"
		case !sources.IsNotAsked(err):
			return err
		}
	}
	q.notes = append(q.notes, fmt.Sprintf("the registry %s %s, because its level %s does not allow the break that %s accepts; evctl registry push --dry-run shows how an administrator lets it in",
		verdict, s.File, o.Level, o.ID))
	return nil
}

// excuseDrift makes a warning of the drift that an accepted edit or removal of a version
// leaves, and says how to end it.
func (q *inquiry) excuseDrift(drift []evctl.Finding) {
	for i, f := range drift {
		version, _ := strconv.Atoi(f.Key)
		id := q.breaks.Edit(f.Subject, version)
		if id == "" {
			continue
		}
		drift[i].Severity = evctl.Warning
		drift[i].Remedy = fmt.Sprintf("%s accepts the edit or removal of this version; evctl registry push registers new content as the next version, and an administrator deletes the old content with: %s", id, q.admin().Delete(version))
	}
}

// expectsMode reports whether the registry has the mode that push advises after an accepted break.
func (q *inquiry) expectsMode(theirs evctl.Mode) bool {
	return q.breaks.Since(q.result.subject, 0) != "" && theirs == q.admin().Restore(q.ours)
}

func (q *inquiry) admin() sources.Admin {
	names := sources.NamesOf(q.registry.SubjectName, q.registries.Head, q.registries.Published)
	return sources.AdminOf(q.registry, names.Theirs(q.result.subject))
}
