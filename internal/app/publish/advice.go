package publish

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/output/escape"
)

// A blockage is a subject whose planned versions meet an obstacle.
type blockage struct {
	*Obstacle
	first, last *step
}

// blocked returns the subjects of some steps that an accepted break keeps out of the registry.
func (p *pusher) blocked(ctx context.Context, steps []*step) (out []blockage, err error) {
	for _, s := range steps {
		if at := slices.IndexFunc(out, func(b blockage) bool { return b.first.subject == s.subject }); at >= 0 {
			out[at].last = s
		} else if o, err := p.obstacle(ctx, s); err != nil {
			return nil, err
		} else if o != nil && !o.Lifted() {
			out = append(out, blockage{o, s, s})
		}
	}
	return out, nil
}

// obstacle returns the accepted break in the way of a step, or nil. The break of a shared
// file is recorded for the subjects that import it.
func (p *pusher) obstacle(ctx context.Context, s *step) (*Obstacle, error) {
	if s.mode != nil || len(p.breaks) == 0 {
		return nil, nil
	}
	if slices.Contains(p.local.Subjects(), s.subject) && len(s.known) > 0 {
		states, err := p.local.States(ctx, s.subject)
		if err != nil {
			return nil, err
		}
		return p.breaks.Obstacle(ctx, p.remote, s.subject, decide.Schemas(states), s.known)
	}
	for _, user := range p.steps { // or the subject is new, and comes with its break
		if id := p.breaks.Since(user.subject, 0); id != "" && (user == s || user.refersTo(s)) {
			o, err := obstacleAt(ctx, p.remote, s.subject)
			if o != nil {
				o.ID = id
			}
			return o, err
		}
	}
	return nil, nil
}

// advise writes the commands with which an administrator lets the versions in.
func (p *pusher) advise(ctx context.Context, blocked []blockage) {
	if len(blocked) == 0 {
		return
	}
	var lift, restore []string
	closing := "The commands after the push set the level back."
	fmt.Fprintln(p.out)
	for _, b := range blocked {
		name := p.names.Theirs(b.first.subject)
		escape.Linef(p.out, "%s accepts a break that %s, the registry's level for %s, does not allow.", b.ID, b.Level, name)
		admin := sources.AdminOf(p.cfg.Registry, name)
		if b.first.failed > 0 { // the registry keeps the refused version, and would return it again
			lift = append(lift, admin.Delete(b.first.failed))
			if rename := p.renaming(ctx, b.first, p.afterFailed(b.first)); rename != "" {
				escape.Linef(p.out, "The refusal of %s has used up its number. To keep the numbers alike, first merge this change: %s%s.", b.first.schema.File, rename, orAccept)
			}
		}
		after := admin.Restore(b.Mode)
		lift, restore = append(lift, admin.SetMode(evctl.Mode{})), append(restore, admin.SetMode(after))
		if after != b.Mode {
			closing = "The commands after the push set the level back, but without _TRANSITIVE: a transitive level would\n" +
				"refuse every later version that keeps the break. evctl check still compares with all versions."
		} else if after.All {
			closing = "The commands after the push set the level back and move the checkpoint to the new version: from an\n" +
				"earlier checkpoint, the registry would refuse every later version that keeps the break."
		}
	}
	fmt.Fprintln(p.out, "To let it in, run on the default branch with an administrator's credentials:")
	for _, command := range slices.Concat(lift, []string{"evctl registry push"}, restore) {
		escape.Linef(p.out, "  %s", command)
	}
	fmt.Fprintln(p.out, closing)
}
