package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file connects application events, which stay in the process, with their listeners.

// A listener is a method that receives application events.
type listener struct {
	method
	afterCommit bool
}

// anyEvent stands for an event of unknown type. The index holds every listener under this key.
const anyEvent = ""

// isUnknownEvent reports whether a result of eventTypes stands for an event of unknown type.
func isUnknownEvent(types []string) bool { return types[0] == anyEvent }

// indexListeners finds the listeners, by the type of their events.
func (p *Program) indexListeners(classes []*project.Class) {
	p.listeners = map[string][]listener{}
	var all []listener
	for _, class := range classes {
		for _, m := range class.Methods {
			if l, events := p.listenerOf(method{m, class}); events != nil {
				all = append(all, l)
				for _, event := range append(events, anyEvent) { // any listener may receive an event of unknown type
					p.listeners[event] = append(p.listeners[event], l)
				}
			}
		}
	}
	for _, l := range all {
		r := p.routine(l.method)
		r.listens, r.AfterCommit = true, l.afterCommit
	}
}

// listenerOf returns the types of the events that a method receives. A listener of rollbacks receives none.
func (p *Program) listenerOf(m method) (l listener, events []string) {
	if !m.HasCode() || isHelper(m.Method) {
		return l, nil
	}
	l.method = m
	annotation, isAnnotated := p.methodAnnotation(m, frameworks.Listener)
	for _, role := range []frameworks.Role{frameworks.TxListener, frameworks.ModuleListener} {
		if a, has := p.methodAnnotation(m, role); has {
			annotation, isAnnotated = a, true
			l.afterCommit = true // the default of these roles, which the phase may override
		}
	}
	if !isAnnotated && !p.implementsListener(m) {
		return l, nil
	}
	// The element "value" is the phase in some annotations, and the classes of the events in others.
	switch annotation.Value("phase", "during", "value") {
	case "AFTER_ROLLBACK", "AFTER_FAILURE":
		return l, nil
	case "BEFORE_COMMIT", "BEFORE_COMPLETION":
		l.afterCommit = false
	case "AFTER_SUCCESS", "AFTER_COMPLETION":
		l.afterCommit = true
	}
	events = slices.Concat(annotation.Values["value"], annotation.Values["classes"])
	events = slices.DeleteFunc(events, func(name string) bool { return !strings.Contains(name, "/") }) // keep only class names
	if parameters, _ := classfile.Types(m.Descriptor); len(events) == 0 && len(parameters) > 0 {
		events = parameters[:1]
	}
	return l, slices.Clip(events)
}

// implementsListener reports whether a method is the one that an interface such as ApplicationListener declares.
func (p *Program) implementsListener(m method) bool {
	return m.Name == "onApplicationEvent" && p.typeHas(m.class.Name, frameworks.Listener, m.class.Module)
}

// raise reads a call that hands an application event to its listeners.
func (r *reader) raise(in invocation, event value, at place) {
	callsBefore := len(r.routine.Calls)
	types := r.eventTypes(event)
	has := func(role frameworks.Role) bool {
		return slices.ContainsFunc(types, func(typ string) bool { return r.typeHas(typ, role, r.module) })
	}
	// Spring Modulith sends an externalized event to a broker after the commit. Its event registry, if the
	// module has one, stores the event in the transaction, and so acts as an outbox.
	isInRegistry := has(frameworks.Externalized) && r.module.HasEventRegistry()
	if has(frameworks.OutboxEvent) || isInRegistry {
		r.add(in.call(Outbox), at)
	} else if has(frameworks.Externalized) {
		later := at
		later.scope = &scope{outer: at.scope, propagation: afterCommit}
		r.add(in.call(Publish), later)
	}
	r.callListeners(in, types, at)
	isVague := isUnknownEvent(types) || len(r.subtypes[event.typ]) > 0
	if event.isParameter() && isVague { // the callers know the type better
		r.routine.raises = event.param
		r.routine.raisingCalls += len(r.routine.Calls) - callsBefore
	}
}

// callListeners adds a call for each listener that runs at once, one call for the listeners
// that run after the commit, and one call for the listeners of an event of unknown type.
func (r *reader) callListeners(in invocation, types []string, at place) {
	deferred, guessed := in.call(Defer), in.call(Guess)
	for _, l := range r.listenersOf(types) {
		routine := r.Program.routine(l.method)
		switch {
		case isUnknownEvent(types):
			guessed.Targets = append(guessed.Targets, routine)
		case l.afterCommit:
			deferred.Targets = append(deferred.Targets, routine)
		default:
			r.add(&Call{Label: label(l.class.Name, l.Name), Targets: []*Routine{routine}}, at)
		}
	}
	for _, call := range []*Call{deferred, guessed} {
		if call.Targets != nil {
			call.self = false // the framework calls the listeners through their proxies, whoever raises the event
			r.add(call, at)
		}
	}
}

// create records the construction of an event that has after-commit listeners. If a framework raises
// the event, as with @DomainEvents, the code has no raising call, and the rules use the construction instead.
func (r *reader) create(class string, at place) {
	call := &Call{Kind: Create, Label: label(class, "<init>")}
	types := r.eventTypes(value{typ: class, exact: true})
	for _, l := range r.listenersOf(slices.DeleteFunc(types, isPlatform)) {
		if l.afterCommit {
			call.Targets = append(call.Targets, r.Program.routine(l.method))
		}
	}
	if call.Targets != nil {
		r.add(call, at)
	}
}

// eventTypes returns the types under which listeners may receive an event, or anyEvent.
func (r *reader) eventTypes(event value) (types []string) {
	// A type of the platform, such as Object, tells nothing about the event. String does, because it has no subtypes.
	isGeneral := isPlatform(event.typ) && event.typ != "java/lang/String"
	if isGeneral || strings.HasSuffix(event.typ, "/ApplicationEvent") {
		return []string{anyEvent}
	}
	classes := []string{event.typ}
	if !event.exact {
		for _, subtype := range r.subtypes[event.typ] {
			classes = append(classes, subtype.Name)
		}
	}
	for _, class := range classes {
		for _, a := range r.ancestors(class, r.module) {
			types = append(types, a.name)
		}
	}
	r.work += len(types)
	return append(types, object)
}

// listenersOf returns, once each, the listeners of some types in the applications that hold the routine.
func (r *reader) listenersOf(types []string) (found []listener) {
	seen := map[listener]bool{}
	for _, typ := range slices.Compact(slices.Sorted(slices.Values(types))) {
		for _, l := range r.listeners[typ] {
			if !seen[l] && r.module.RunsWith(l.class.Module) {
				seen[l] = true
				found = append(found, l)
			}
		}
	}
	return found
}
