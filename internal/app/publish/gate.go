package publish

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/rules"
)

// GateFamilies returns the rule families that must pass before a push.
func GateFamilies() []string { return []string{"parse", "schema", "compat", "registry", "exception"} }

// isRegistered reports whether a finding is about what the registry has already: a version,
// or the settings and referenced files of a subject that has nothing to register.
func (p *Plan) isRegistered(ctx context.Context, f evctl.Finding) bool {
	s, file := p.subjects[f.Subject], f.Position.File
	if s == nil || slices.ContainsFunc(s.steps, func(step *step) bool { return step.schema.File == file }) {
		return false
	}
	return slices.ContainsFunc(s.local, func(v *evctl.Schema) bool {
		around := len(s.steps) == 0 && (discover.OwnName(file) == settingsName || refersToFile(v, file))
		return (v.File == file || around) && p.find(ctx, s.remote, v) != nil
	})
}

func refersToFile(v *evctl.Schema, file string) bool {
	for _, ref := range v.Refs {
		if ref.File == file {
			return true
		}
	}
	return false
}

// holdsBack reports whether a failing finding keeps a step out of the registry. A finding
// about the configuration holds back all, unless it is a path that leads to no schema. An
// exception that fails waives nothing, so it holds back only through the findings that return.
func (p *Plan) holdsBack(f evctl.Finding, s *step) bool {
	if about := p.subjects[f.Subject]; about != nil {
		return about.owner == s.subject || p.isShared(s) && f.Position.File == s.schema.File
	}
	if f.Rule == rules.NotChecked.ID && f.Key != sources.OtherStrategy {
		return f.Position.File == s.schema.File
	}
	return slices.Contains([]string{"", p.cfg.File, s.schema.File}, f.Position.File)
}

// isShared reports whether a step registers a file that belongs to no subject.
func (p *Plan) isShared(s *step) bool { return len(p.subjects[s.subject].local) == 0 }

// admit returns the steps that neither a failing finding nor a flaw holds back, and says why the
// others are skipped. The gate checks a shared file only through the subjects that refer to it,
// so such a file is registered only with one of them.
func (p *pusher) admit(failing []evctl.Finding) (admitted []*step) {
	var held []*step
	for _, s := range p.steps {
		switch at := slices.IndexFunc(failing, func(f evctl.Finding) bool { return p.holdsBack(f, s) }); {
		case s.flaw != nil:
			p.refuse(s.finding())
		case at >= 0:
			p.sayf("skipped %s, which fails the check: %s", s.schema.File, failing[at].Rule)
		case !p.skipIfBlocked(s, held):
			admitted = append(admitted, s)
			continue
		}
		held = append(held, s)
	}
	return slices.DeleteFunc(slices.Clone(admitted), func(s *step) bool {
		return p.isShared(s) && !slices.ContainsFunc(admitted, func(user *step) bool { return !p.isShared(user) && user.refersTo(s) })
	})
}

// skipIfBlocked reports whether s depends on a step that was not pushed. If so, it prints the reason.
func (p *pusher) skipIfBlocked(s *step, held []*step) bool {
	at := slices.IndexFunc(held, func(h *step) bool { return h.subject == s.subject || s.refersTo(h) })
	if at >= 0 {
		p.sayf("skipped %s, which must follow %s", s.schema.File, held[at].schema.File)
	}
	return at >= 0
}
