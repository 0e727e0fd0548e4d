package jackson

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file gives each application one mapper. No mapper is traced through the code:
// a setting is known only if all the application's mappers agree on it.

// A Route says who turns a value into JSON.
type Route int

// The routes.
const (
	Application Route = iota // a mapper that the framework injects or the code makes
	Serializer               // the serializer of a Spring template, which makes its own mapper unless it is given one
)

// Mapper returns the mapper that writes what a module publishes.
func (x *Index) Mapper(module *project.Module, route Route) Mapper {
	setups := slices.DeleteFunc(slices.Clone(x.setups), func(s *setup) bool { return !module.RunsWith(s.class.Module) })
	if route == Application {
		return x.combined(module, setups)
	}
	m := x.plain(module)
	m.set(kotlinModule, on)
	serializers := configuredSerializers(x.settingsOf(module))
	var feeders []string
	for _, s := range setups {
		serializers = append(serializers, s.serializers...)
		if s.feedsSerializer {
			feeders = append(feeders, dotted(s.class.Name))
		}
	}
	if feeders != nil {
		m = x.combined(module, setups)
	}
	for _, name := range serializers {
		isSprings := hasPrefix(name, "org.springframework.") && among(simpleName(name), serializerClasses)
		takesNoObjects := hasPrefix(name, "org.apache.kafka.")
		if !isSprings && !takesNoObjects && !slices.Contains(feeders, name) {
			m.refuse("the application has the serializer " + name)
		}
	}
	return m
}

// combined returns what the mappers of an application have in common, and the files that set them up.
func (x *Index) combined(module *project.Module, setups []*setup) Mapper {
	mappers := x.mappers(module, setups)
	m := either(mappers)
	var files []string
	for _, s := range setups {
		switch {
		case s.creates || s.isCustomizer: // a serializer in a module may reach any mapper
			m.apply(Mapper{custom: s.changes.custom})
		case len(mappers) == 1 && !s.copies:
			m.apply(s.changes)
		default: // the changes reach only some of the mappers
			changed := either([]Mapper{m})
			changed.apply(s.changes)
			m = either([]Mapper{m, changed})
		}
		if s.class.Source != nil {
			files = append(files, s.class.Source.File)
		}
	}
	m.Files = files
	return m
}

// mappers returns the mappers that the code makes, and that of the framework unless a bean replaces it.
func (x *Index) mappers(module *project.Module, setups []*setup) (all []Mapper) {
	isManaged := slices.ContainsFunc(x.injecting, module.RunsWith)
	for _, s := range setups {
		isManaged = isManaged && !s.isBean
		if s.creates {
			m := newMapper(s.isVersion3)
			m.apply(s.changes)
			all = append(all, m)
		}
	}
	if isManaged || all == nil {
		all = append(all, x.managed(module, setups))
	}
	return all
}

// plain returns a mapper of the version that an application uses, as its constructor makes it.
func (x *Index) plain(module *project.Module) Mapper {
	return newMapper(slices.ContainsFunc(x.version3, module.RunsWith) || slices.ContainsFunc(x.settingsOf(module), namesVersion3))
}

// managed returns the mapper that the framework builds from its configuration and the application's customizers.
func (x *Index) managed(module *project.Module, setups []*setup) Mapper {
	m := x.plain(module)
	maps.Copy(m.settings, map[string]string{dateTimestamps: off, durationTimestamps: off, kotlinModule: on, parameterNames: on})
	if slices.ContainsFunc(x.settingsOf(module), isForQuarkus) {
		m.set(durationTimestamps, on)
	}
	m.apply(x.Configured(module))
	for _, s := range setups {
		if s.isCustomizer {
			m.apply(s.changes)
		}
	}
	return m
}
