package flow

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// This file reads the calls of libraries, whose code is not analysed.

// callLibrary applies the effect of a library's method, and reads the closures among the arguments.
// By default, the result inherits the facts of the receiver, as in a chain of builder calls.
// current points to the caller's scope, which a begin, a commit or a rollback replaces.
func (r *reader) callLibrary(in invocation, effect frameworks.Effect, declared method, at place, current **scope) value {
	result := value{text: in.text(), loaded: in.receiver.loaded, result: in.receiver.result, from: elementOf(in)}
	element := value{loaded: in.receiver.loaded, from: result.from} // what the closures receive
	inner := at                                                     // the place at which the closures among the arguments run
	switch effect {
	case frameworks.Publish, frameworks.PublishAsync, frameworks.Broadcast:
		send := r.add(in.call(Publish), at)
		send.Awaited, send.Transient = effect != frameworks.PublishAsync, effect == frameworks.Broadcast
		result = value{result: send}
	case frameworks.Outbox:
		r.add(in.call(Outbox), at)
	case frameworks.Save, frameworks.Insert, frameworks.Update, frameworks.Delete, frameworks.Read, frameworks.Execute, frameworks.Query:
		result = r.callStore(in, effect, declared, at)
	case frameworks.MayPublish:
		r.addPossible(in, MayPublish, at)
	case frameworks.Cache:
		r.add(in.call(Cache), at)
	case frameworks.MayWrite:
		r.addPossible(in, MayWrite, at)
	case frameworks.Raise:
		if len(in.args) > 0 {
			r.raise(in, in.args[0], at)
		}
	case frameworks.Await:
		if awaited := in.receiver.result; awaited != nil { // as in kafka.send(…).get()
			// A failure of the send is thrown here, so the handlers around this call catch it.
			r.appendBlock(nil, at.handlers)
			awaited.Awaited, awaited.fails = true, r.current
		}
	case frameworks.Begin:
		*current = &scope{outer: at.scope, propagation: requires, explicit: true}
	case frameworks.End:
		if at.scope != nil && at.scope.explicit { // any other scope ends with its closure
			*current = at.scope.outer
		}
	case frameworks.WrapTx:
		r.routine.boundary = boundary{propagation: requires}
	case frameworks.RunTx:
		inner = r.scoped(in, at, requires)
	case frameworks.Register:
		return result // the closures stay unused, so runUnusedClosures reads them
	case frameworks.RunApart:
		inner = r.scoped(in, at, leaves)
	default:
		inner.inLoop = true // the method may call a closure many times, as forEach does
		result = r.callUnknown(in, result, at)
		r.editByLibrary(in, effect, declared, at)
		r.notePassed(in)
		collect(in)
	}
	onlyOnFailure := effect == frameworks.OnFailure
	returned := r.runAll(in.args, element, inner, onlyOnFailure)
	result.loaded = result.loaded || returned.loaded
	result.from = resultOf(in, result, returned)
	result.result = cmp.Or(result.result, returned.result)
	return result
}

// callUnknown notes what a call without an effect does to strings, to entities and to the control flow.
// It returns the result of the call, which is defaultResult unless the call builds a string.
func (r *reader) callUnknown(in invocation, defaultResult value, at place) value {
	switch {
	case in.Name == "append" && len(in.args) == 1: // sql.append(" where id = ?")
		return concatenate(in.receiver.text+recipeHole, in.args)
	case in.Name == "registerSynchronization":
		// The place is not needed. The call records in the routine's summary that a function parameter may run after the commit.
		r.scoped(in, at, afterCommit)
	case in.receiver.isOwnField() && strings.HasPrefix(in.Owner, "java/util/"):
		if beginsWith(in.Name, "add remove clear put") { // this.lines.add(line) changes the field lines
			r.change(value{typ: r.routine.Class.Name, self: true}, []string{in.receiver.field}, in.Name, at)
		}
	case in.receiver.isOwnField() && at.handlers != nil:
		r.appendBlock(nil, at.handlers) // a collaborator may throw
	}
	return defaultResult
}
