package jackson

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file finds the mapper that writes a value. No mapper is traced through the code:
// the candidates are found by the classes that make and use them, and only what they share is known.

// A Route says who turns a value into JSON.
type Route int

// The routes.
const (
	Application Route = iota // the mapper that Spring Boot or Quarkus injects
	Serializer               // the serializer of a Spring template, which makes its own mapper unless it is given one
)

// Mapper returns the mapper that writes what a module publishes.
func (x *Index) Mapper(module *project.Module, route Route) Mapper {
	if route == Application {
		return x.injected(module, false)
	}
	var candidates []Mapper
	serializers := configuredSerializers(x.settingsOf(module))
	for _, s := range x.setupsOf(module) {
		serializers = append(serializers, s.serializers...)
		if s.feedsSerializer {
			candidates = append(candidates, x.MapperOf(s.class))
			serializers = append(serializers, dotted(s.class.Name))
		}
	}
	if candidates == nil {
		own := x.plain(module)
		own.set(kotlinModule, on)
		candidates = append(candidates, own)
	}
	m := either(candidates)
	for _, name := range serializers {
		if !x.isKnownSerializer(module, name) {
			m.refuse("the application has the serializer " + name)
		}
	}
	return m
}

// isKnownSerializer reports whether a serializer for Kafka uses a mapper that is known, or takes no objects.
func (x *Index) isKnownSerializer(module *project.Module, name string) bool {
	isSprings := hasPrefix(name, "org.springframework.") && among(simpleName(name), serializerClasses)
	isOwn := slices.ContainsFunc(x.setupsOf(module), func(s *setup) bool { return s.feedsSerializer && dotted(s.class.Name) == name })
	return isSprings || isOwn || hasPrefix(name, "org.apache.kafka.")
}

// MapperOf returns the mapper that the code of a class uses: one that the class makes, or takes from a class
// that makes one, or else the injected one.
func (x *Index) MapperOf(writer *project.Class) Mapper {
	var candidates []Mapper
	creators := x.creatorsFor(writer, x.setupsOf(writer.Module))
	for _, s := range creators {
		candidates = append(candidates, x.created(s))
	}
	copiesInjected := slices.ContainsFunc(creators, func(s *setup) bool { return s.origin == copied || s.origin == built })
	if candidates == nil || receivesMapper(writer) && !copiesInjected {
		candidates = append(candidates, x.injected(writer.Module, hasQualifier(writer)))
	}
	m := either(candidates)
	for _, s := range x.setupsOf(writer.Module) {
		if s.origin == none && !s.isCustomizer && areNested(s.class, writer) {
			m.apply(s.changes)
		}
	}
	return m
}

// creatorsFor returns the setups that make a mapper in a class, or else in the classes that it calls.
func (x *Index) creatorsFor(user *project.Class, setups []*setup) []*setup {
	var own, others []*setup
	for _, s := range setups {
		switch {
		case s.origin == none:
		case areNested(s.class, user):
			own = append(own, s)
		case !s.isBean && x.calls(user, s.class):
			others = append(others, s)
		}
	}
	if own != nil {
		return own
	}
	return others
}

// injected returns the application's own mapper beans, or else the framework's mapper.
func (x *Index) injected(module *project.Module, isQualified bool) Mapper {
	var beans []Mapper
	setups := x.setupsOf(module)
	takesPrimary := !isQualified && slices.ContainsFunc(setups, func(s *setup) bool { return s.isBean && s.isPrimary })
	for _, s := range setups {
		if s.isBean && (s.isPrimary || !takesPrimary) {
			bean := x.created(s)
			x.applyShared(&bean, module, false)
			beans = append(beans, bean)
		}
	}
	if beans != nil {
		return either(beans)
	}
	return x.managed(module)
}

// plain returns a mapper of the version that an application uses, as its constructor makes it.
func (x *Index) plain(module *project.Module) Mapper {
	return newMapper(slices.ContainsFunc(x.version3, module.RunsWith) || slices.ContainsFunc(x.settingsOf(module), namesVersion3))
}

// managed returns the mapper that the framework builds from its configuration and the application's customizers.
func (x *Index) managed(module *project.Module) Mapper {
	m := x.plain(module)
	maps.Copy(m.settings, map[string]string{dateTimestamps: off, durationTimestamps: off, kotlinModule: on, parameterNames: on})
	if slices.ContainsFunc(x.settingsOf(module), isForQuarkus) {
		m.set(durationTimestamps, on)
	}
	m.apply(configured(x.settingsOf(module)))
	x.applyShared(&m, module, true)
	return m
}

// applyShared applies the setups that belong to no mapper that the code makes: they change the injected one.
// Of a customizer, a mapper that the framework does not build may still get the serializers.
func (x *Index) applyShared(m *Mapper, module *project.Module, isManaged bool) {
	setups := x.setupsOf(module)
	for _, s := range setups {
		switch {
		case s.origin != none, slices.ContainsFunc(setups, func(creator *setup) bool { return x.helps(s, creator) }):
		case s.isCustomizer && !isManaged:
			m.apply(Mapper{custom: s.changes.custom})
		default:
			m.apply(s.changes)
		}
	}
}

// created returns the mapper that a method makes.
func (x *Index) created(creator *setup) Mapper {
	setups := x.setupsOf(creator.class.Module)
	m := newMapper(creator.isVersion3)
	switch creator.origin {
	case copied, built:
		m = x.original(creator, setups)
	case borrowed:
		m = x.lent(creator, setups)
	}
	for _, s := range setups {
		if s == creator || x.helps(s, creator) {
			m.apply(s.changes)
		}
	}
	return m
}

// original returns the mapper whose settings a copy starts with: a new one nearby, a bean, or the framework's.
func (x *Index) original(creator *setup, setups []*setup) Mapper {
	var candidates []Mapper
	for _, s := range setups {
		fits := s.origin != none && s.origin != copied
		if creator.origin == built {
			fits = s.origin == made && s.returnsBuilder
		}
		if fits && (s.isBean || x.isNear(s, creator)) {
			candidates = append(candidates, x.created(s))
		}
	}
	if candidates == nil {
		return x.managed(creator.class.Module)
	}
	return either(candidates)
}

// lent returns the mapper that a bean's method takes from another method.
func (x *Index) lent(bean *setup, setups []*setup) Mapper {
	var candidates []Mapper
	makers := slices.DeleteFunc(slices.Clone(setups), func(s *setup) bool { return s.origin != made })
	for _, s := range x.creatorsFor(bean.class, makers) {
		candidates = append(candidates, x.created(s))
	}
	m := either(candidates)
	if candidates == nil {
		m.refuse("the origin of the mapper of " + dotted(bean.class.Name) + " was not found")
	}
	return m
}

// helps reports whether the settings of a method are meant for the mapper that another makes.
func (x *Index) helps(s, creator *setup) bool {
	return creator.origin != none && s.origin == none && !s.isCustomizer && x.isNear(s, creator)
}

// isNear reports whether a setup is in the class of a creator, or in a class that it calls.
func (x *Index) isNear(s, creator *setup) bool {
	return areNested(s.class, creator.class) || x.calls(creator.class, s.class)
}

func (x *Index) setupsOf(module *project.Module) []*setup {
	return slices.DeleteFunc(slices.Clone(x.setups), func(s *setup) bool { return !module.RunsWith(s.class.Module) })
}
