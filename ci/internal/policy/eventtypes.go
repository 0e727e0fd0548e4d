package policy

import (
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// TakenTypes reports each new subject that takes an event type from a published one. The registries may be nil.
func (p *Policy) TakenTypes(published, head *dir.Registry) (found []evctl.Finding) {
	if p.Base == nil || published == nil || head == nil {
		return nil
	}
	before, now := sources.EventTypes(p.Base, published), sources.EventTypes(p.Written, head)
	for _, t := range before.Takeovers(now) {
		at := head.SettingsPosition(t.By, "")
		f := rules.SubjectClaimedTwice.At(at, "with the new subject %s, events of the type %s no longer find the subject %s", t.By, t.Type, t.From)
		f.Subject, f.Key, f.Remedy = t.By, t.Type, t.Remedy
		found = append(found, f)
	}
	return found
}

// redirectedTypes returns the listed event types that the change takes from a subject which
// stays. The consumers of such a type would no longer guard that subject.
func (p *Policy) redirectedTypes(c *change.Change, base *config.Config) (out []loosening) {
	if maps.Equal(base.EventTypes, p.Written.EventTypes) {
		return nil
	}
	registry, err := dir.Open(c.Unignored, sources.Layout(p.Config))
	if err != nil {
		return nil // the check fails on this layout
	}
	subjects := registry.Subjects()
	before, now := sources.EventTypes(base, registry), sources.EventTypes(p.Written, registry)
	listed := change.Union(slices.Sorted(maps.Keys(base.EventTypes)), slices.Sorted(maps.Keys(p.Written.EventTypes)))
	for _, name := range listed {
		was, is := before.Find([]byte(name)), now.Find([]byte(name))
		stays := slices.Contains(subjects, was) || was != "" && base.Registry.Remote()
		if stays && was != is {
			out = append(out, loosening{name, was, show(is)})
		}
	}
	return out
}

// loosenedTypes reports each result of redirectedTypes.
func (p *Policy) loosenedTypes(c *change.Change) (found []evctl.Finding) {
	for _, l := range p.redirectedTypes(c, p.Base) {
		found = append(found, p.guardFinding("event-types", l))
	}
	return found
}

// joinTypes gives a copy of the base branch's configuration the event types that the change
// joins with a subject for the first time. These take effect at once.
func (p *Policy) joinTypes(c *change.Change, cfg *config.Config) {
	types := map[string]string{}
	maps.Copy(types, cfg.EventTypes)
	maps.Copy(types, p.Written.EventTypes)
	for _, l := range p.redirectedTypes(c, cfg) {
		types[l.below] = l.was
	}
	cfg.EventTypes = types
	cfg.MatchEventTypes = cfg.MatchEventTypes || p.Written.MatchEventTypes
}
