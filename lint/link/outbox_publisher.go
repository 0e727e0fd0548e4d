package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// This file recognises the publishers that write to a table instead of sending to a broker.

// maxPublisherDepth bounds the calls and variables that are followed to the constructor of a publisher.
const maxPublisherDepth = 14

// usesOutboxPublisher reports whether the receiver of a publish writes to an outbox.
// That holds if the receiver comes from the constructor of an outbox publisher. It also holds if the
// receiver's field or type is named for an outbox, and the call is not known to reach a broker.
func usesOutboxPublisher(g *callGraph, s *Site) bool {
	const depth = 0 // no call or variable has been followed yet
	if isOutboxPublisher(g, s.Recv, s.In, depth) {
		return true
	}
	isOutboxField := s.Recv.Kind == effects.Field && isOutboxName(unqualified(s.Recv.Text))
	named := isOutboxField || isOutboxCode(s.Recv.Type)
	return named && !s.reachesBroker()
}

// reachesBroker reports whether a publish is known to reach a broker, whatever its receiver is called.
func (s *Site) reachesBroker() bool {
	if s.hasGuessedEffects() { // the bodies of the callees overrule a guess
		return slices.ContainsFunc(s.Targets, func(t Target) bool { return t.does(catalog.Publish) })
	}
	callsConcreteClient := strings.HasPrefix(s.Func, "(*") // the key of a method with a pointer receiver: (*pkg.Client).Publish
	return callsConcreteClient
}

// isOutboxPublisher reports whether a value may come from the catalogued constructor of an outbox publisher.
// A constructor that accepts a connection pool counts only if it is passed a transaction.
func isOutboxPublisher(g *callGraph, v effects.Value, in *Func, depth int) bool {
	if depth > maxPublisherDepth {
		return false
	}
	if !belongsTo(v, in) { // the search continues in the function that owns the value
		in = g.node(v.Of, in.Args)
		if in == nil || len(in.Sites) == 0 { // without calls, the owner has no constructor to find
			return false
		}
	}
	v.Of = "" // the search is in the owner, so the value no longer counts as captured
	if call := in.definingCall(v); call != nil {
		switch {
		case call.Has(catalog.OutboxPublisher):
			onTx := in.handleOrigin(call.Roles[catalog.Tx]).Tx
			acceptsPool := call.hasNote(notePool)
			return onTx || !acceptsPool
		case call.Has(catalog.WrapPublisher): // the wrapper sends where the wrapped publisher does
			return isOutboxPublisher(g, call.Roles[catalog.Publisher], in, depth+1)
		case returnsOutboxPublisher(g, call, depth+1):
			return true
		}
	}
	return slices.ContainsFunc(v.Parts, func(part effects.Value) bool { return isOutboxPublisher(g, part, in, depth+1) })
}

// returnsOutboxPublisher reports whether a callee returns an outbox publisher: its own, or an argument in a wrapper.
func returnsOutboxPublisher(g *callGraph, call *Site, depth int) bool {
	isPassedPublisher := func(part effects.Value) bool {
		isPassed := part.Kind == effects.Param && part.Index < len(call.Args)
		return isPassed && isOutboxPublisher(g, call.Args[part.Index], call.In, depth)
	}
	for _, t := range call.Targets {
		for _, result := range t.Returns {
			if isOutboxPublisher(g, result, t.Func, depth) {
				return true
			}
			mayWrap := result.Kind == effects.Unknown || result.Kind == effects.Local
			if mayWrap && slices.ContainsFunc(result.Parts, isPassedPublisher) {
				return true
			}
		}
	}
	return false
}

// publishesOnlyToOutbox reports whether the function writes to an outbox, and does not publish.
func (t Target) publishesOnlyToOutbox() bool {
	return t.does(catalog.Outbox) && !t.does(catalog.Publish)
}

// reachesOnlyOutboxes reports whether the types of an interface call's receiver are known, and all use an outbox.
func (s *Site) reachesOnlyOutboxes() bool {
	receiverIsKnown := s.reached != nil
	return receiverIsKnown && every(s.Targets, Target.publishesOnlyToOutbox)
}

// hasOutboxAlternative reports whether the site may run a function that uses an outbox in the place of a target.
func (s *Site) hasOutboxAlternative(t Target) bool {
	return slices.ContainsFunc(s.Targets, func(other Target) bool {
		isAlternative := other.Func != t.Func && other.Arg == t.Arg // both are callees, or callbacks in one argument
		return isAlternative && other.publishesOnlyToOutbox()
	})
}

// isQueueInTable reports whether a callee implements a publisher's interface without publishing, while
// another implementation only publishes. The row that such a callee writes is the message itself.
//
//	func (k *Kafka) Publish(m Msg)   { k.client.Produce(m) }
//	func (q *DBQueue) Publish(m Msg) { q.db.Exec("INSERT INTO jobs …") } // a queue in a table
func (s *Site) isQueueInTable(t Target) bool {
	hasAlternatives := s.Iface != nil && len(s.candidates) >= 2 // the interface has several implementations
	if !hasAlternatives || t.isCallback() {
		return false
	}
	isPublisher := isBrokerName(s.Iface.Name) || isSendName(methodName(s.Method))
	if !isPublisher || t.does(catalog.Publish) {
		return false
	}
	return slices.ContainsFunc(s.candidates, func(other Target) bool {
		onlyPublishes := other.does(catalog.Publish) && !slices.ContainsFunc(other.Effects, (*Effect).IsWrite)
		return other.isCallee() && onlyPublishes
	})
}
