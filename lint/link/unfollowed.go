package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file guesses the effects of calls that the analysis cannot follow, mostly from their names.

const notFollowed = "it was not followed"

// unfollowedEffects returns the guessed effects of a site whose callee is unknown, or was not analysed in full.
func unfollowedEffects(g *callGraph, s *Site) []*Effect {
	var guesses []*Effect
	// If both names suggest a publish, as in Broker.Publish, the call counts as a publish with low confidence.
	if s.isUnresolved() && isPublishName(methodName(s.Method)) && isBrokerName(s.Iface.Name) {
		guesses = append(guesses, s.effectOfCallee(catalog.Publish, Low))
	}
	guesses = append(guesses, guessUnknownCallee(&g.decls, s)...)
	return append(guesses, guessKnownCallees(g, s)...)
}

// guessKnownCallees returns the possible effects of callees whose summaries may not show all that they do.
func guessKnownCallees(g *callGraph, s *Site) []*Effect {
	var guesses []*Effect
	callees := s.callees()
	for _, t := range callees {
		if t.Dependency && slices.Contains(g.skipped, t.Key) {
			guesses = append(guesses, guess(t.Display(), "it exceeds a limit of the analysis", mayPublish, mayWrite)...)
		}
	}
	// A callee that is named Publish, but in which no delivery was found, may use an unknown broker.
	hasUnexplainedName := func(t Target) bool {
		isComplete := t.component != s.In.component // a recursive callee may still gain effects
		return isComplete && isNamedForPublishing(&g.decls, t.Func, s.In) && !t.explainsPublishName()
	}
	if !s.isCatalogued() && every(callees, hasUnexplainedName) { // every is false without callees
		guesses = append(guesses, guess(callees[0].Display(), "it ends in no known broker or store", mayPublish)...)
	}
	return guesses
}

// guess returns a possible effect of each kind, for a callee and a reason. Such an effect keeps its reason in Func.
func guess(callee, reason string, kinds ...catalog.Effect) []*Effect {
	var guesses []*Effect
	for _, kind := range kinds {
		guesses = append(guesses, &Effect{Kind: kind, Sink: callee, Func: reason, Arg: noArg, Confidence: Low})
	}
	return guesses
}

// guessUnknownCallee returns the possible effects of a callee without a summary. The names of the callee decide.
func guessUnknownCallee(d *declarations, s *Site) []*Effect {
	if s.hasNote(note.Unread) {
		return guess(SinkName(s.Notes[note.Unread]), "its package is too large to be read", mayPublish, mayWrite)
	}
	if name := s.unfollowedPublisher(); name != "" {
		return guess(name, notFollowed, mayPublish)
	}
	if s.hasNote(note.MayStore) {
		return guess(SinkName(s.Notes[note.MayStore]), "its library is not in the catalogue", mayWrite)
	}
	return guessUnknownMember(d, s)
}

// guessUnknownMember returns the possible effects of an interface method or a field without a known function.
// If the repository declares an interface and nothing implements it, each of its commands may have an effect.
// A command is a method that takes arguments and returns only an error.
//
//	repo.Save(o)      // may write: the names of the owner and the method say so
//	repo.Archive(o)   // a command of an unimplemented store: may write
//	billing.Settle(o) // a command of any other unimplemented interface: may write and publish
func guessUnknownMember(d *declarations, s *Site) []*Effect {
	owner, name := s.unknownCallee()
	isNeverAssigned := len(d.flowsInto[owner]) == 0 // the program converts no type to the interface
	unimplemented := s.isUnresolved() && isNeverAssigned && d.ownInterfaces[owner]
	mayBeStore := unimplemented || isStoreName(owner)
	isCommand := strings.HasSuffix(s.Method, "(error)") && len(s.Args) > 0
	isUnimplementedCommand := unimplemented && isCommand
	switch {
	case mayBeStore && isWriteName(name):
		return guess(SinkName(owner+"."+name), notFollowed, mayWrite)
	case isUnimplementedCommand && isStoreName(owner):
		return guess(s.calleeName(), notFollowed, mayWrite)
	case isUnimplementedCommand:
		return guess(s.calleeName(), notFollowed, mayWrite, mayPublish)
	}
	return nil
}

// isNamedForPublishing reports whether the name of a declared function says that it publishes.
// A verb such as Enqueue always counts. In a dependency, the name of the package or type may support a weaker verb.
// A vague verb such as Send counts only in another package that publishes somewhere, and only if the function
// is opaque: it belongs to a dependency, or has no known effect that would explain its name.
func isNamedForPublishing(d *declarations, f, caller *Func) bool {
	if f.Library || f.isClosure() {
		return false
	}
	name := unqualified(f.Name)
	if hasSureVerb := valueflow.Queues(name); hasSureVerb { // Publish, Produce or Enqueue
		return true
	}
	if f.Dependency {
		if owner := strings.TrimSuffix(f.Display(), name); valueflow.Publishes(owner, name) {
			return true
		}
	}
	pkg := d.publisherOf[f.Key] // the package of f, if that package publishes somewhere
	inOtherPublisher := pkg != "" && pkg != d.publisherOf[caller.Key]
	isOpaque := f.Dependency || len(f.Effects) == 0
	return inOtherPublisher && isOpaque && valueflow.Sends(name)
}

// explainsPublishName reports whether the function delivers a message in a known way:
// to a broker, to a store, or to other functions of the process.
func (f *Func) explainsPublishName() bool {
	deliveries := []catalog.Effect{
		catalog.Publish, catalog.Outbox, catalog.Write, catalog.Query, Queue, Call, sms, mayPublish,
	}
	if slices.ContainsFunc(deliveries, f.does) {
		return true
	}
	return slices.ContainsFunc(f.Sites, func(s *Site) bool {
		callsFuncValue := s.Func == "" && s.Iface == nil && len(s.Targets) > 0
		return callsFuncValue || len(s.indirect.funcs()) > 0 || s.unfollowedPublisher() != ""
	})
}
