package decide

import (
	"context"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/registry/dir"
)

// subjectOf returns the work tree's subject of an event type, or else the name.
func subjectOf(ctx context.Context, cfg *config.Config, name string) string {
	registry, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg))
	if err != nil {
		return name // whoever reads the schemas reports the error
	}
	return sources.EventTypes(cfg, registry).Subject(name)
}

// nameSubjects replaces the declared event types with their subjects. A consumer counts for each
// subject that its type may mean in any registry, so that a new namesake hides no reader.
func nameSubjects(declared *consumers.Declared, cfg *config.Config, registries []*dir.Registry) {
	var indexes []*eventtype.Index
	for _, registry := range registries {
		indexes = append(indexes, sources.EventTypes(cfg, registry))
	}
	var named []consumers.Consumer
	for _, c := range declared.Consumers {
		for _, subject := range candidates(indexes, c.Subject) {
			one := c
			if subject != c.Subject {
				one.Subject, one.EventType = subject, c.Subject
			}
			named = append(named, one)
		}
	}
	declared.Consumers = named
	for _, c := range declared.Contracts {
		for _, p := range c.Spec.Publishes {
			for _, index := range indexes {
				copy(p.Events, index.Subjects(p.Events)) // declared.Published shares the list
			}
		}
	}
}

// candidates returns the subjects that a type may mean, or else the type.
func candidates(indexes []*eventtype.Index, name string) (subjects []string) {
	for _, index := range indexes {
		subjects = append(subjects, index.Candidates(name)...)
	}
	if len(subjects) == 0 {
		return []string{name}
	}
	slices.Sort(subjects)
	return slices.Compact(subjects)
}
