package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/clients"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// This file finds the calls of a broker's or a store's client that the catalogue lacks. Such a call
// may publish or write, unless its form shows that it only builds a request, reads or consumes.

// clientPackages holds the packages of the clients.
type clientPackages struct{ brokers, redis, stores clients.Set }

func newClientPackages() clientPackages {
	return clientPackages{clients.Parse(clients.Brokers), clients.Parse(clients.Redis), clients.Parse(clients.Stores)}
}

// has reports whether a class belongs to a client.
func (p clientPackages) has(class string) bool {
	return p.brokers.Has(class) || p.redis.Has(class) || p.stores.Has(class)
}

// addPossible adds a call that may publish or write.
func (r *reader) addPossible(in invocation, kind Kind, at place) {
	call := r.add(in.call(kind), at)
	if r.clients.has(in.Owner) {
		call.Method = strings.NewReplacer("/", ".", "$", ".").Replace(in.Owner) + "." + in.Name
	}
}

// enterClient adds what a call into a client's jar may do. The client's code ends in a socket, and so does not show its effect.
func (r *reader) enterClient(in invocation, declared method, at place) {
	isInJar := declared.Method != nil && declared.class.Module == nil
	if !isInJar || r.clients.has(r.routine.Class.Name) {
		return
	}
	in.extended = true
	switch r.clientEffect(in, declared) {
	case frameworks.MayPublish:
		r.addPossible(in, MayPublish, at)
	case frameworks.MayWrite:
		r.addPossible(in, MayWrite, at)
	}
}

// The words by which the names of methods and classes are judged.
const (
	sendVerbs = "send publish produce emit enqueue xadd"
	runVerbs  = "execute exec save commit"
	// quietVerbs begin the names of methods that neither write nor publish.
	quietVerbs = readVerbs + ` describe scan contains aggregate distinct watch build builder new with from of as on ops bound
		open connect start stop close shutdown pause resume flush await wait try unlock equals register bind map`
	// consumerWords occur in the methods that receive or settle messages, or that set up a broker or a message.
	consumerWords = `ack acknowledge nack nak reject commit rollback complete abandon delete visibility receive poll pull consume
		subscribe unsubscribe seek assign cancel qos declare bind create set add remove confirm confirms transaction`
	// dataNouns end the names of the classes whose objects only hold data or settings.
	dataNouns = `builder request response result record records message header headers metadata entry event options settings config
		configuration properties factory exception serializer deserializer converter criteria filter update key value row cursor iterable
		results operation statement`
)

// clientEffect returns what a call of a client may do, or "" for nothing. It is for a method that has no other effect.
func (r *reader) clientEffect(in invocation, declared method) frameworks.Effect {
	isFactory := in.isConstructor() || in.isStatic() && in.Owner != in.receiver.typ // a Kotlin extension has its receiver as its owner
	if isFactory || in.Owner == object {
		return ""
	}
	for _, a := range r.ancestors(in.Owner, r.module) {
		if declared.Method != nil && declared.class != a.class {
			continue
		}
		isBroker, isRedis := r.clients.brokers.Has(a.name), r.clients.redis.Has(a.name)
		isStore := isRedis || r.clients.stores.Has(a.name)
		switch {
		case (isBroker || isRedis) && in.isNamedFor(sendVerbs):
			return frameworks.MayPublish
		case isBroker && !in.isQuiet(a.name) && !mentions(in.Name, consumerWords):
			return frameworks.MayPublish
		case isStore && (in.isNamedFor(runVerbs) || !in.isQuiet(a.name)):
			return frameworks.MayWrite
		}
	}
	return ""
}

// isNamedFor reports whether a method has one of some verbs in its name, and is no accessor such as getSendTimeout.
func (in invocation) isNamedFor(verbs string) bool {
	return mentions(in.Name, verbs) && !beginsWith(in.Name, quietVerbs+" set create") && !in.isFluent()
}

// isFluent reports whether a method returns the type of its receiver, as a step of a builder does.
func (in invocation) isFluent() bool {
	_, result := classfile.Types(in.Descriptor)
	return result == in.Owner
}

// isQuiet reports whether a call of a client's class has the form of a getter, a read or a step of a builder.
func (in invocation) isQuiet(class string) bool {
	name := words(simpleName(class))
	holdsData := strings.Contains(class, "/model/") || strings.Contains(class, "/models/") || beginsWith(name[len(name)-1], dataNouns)
	isGetter := len(in.args) == 0 && !beginsWith(in.Name, "insert update delete remove clear drop")
	onlyRunsClosure := slices.ContainsFunc(in.args, value.isClosure) && beginsWith(in.Name, "for foreach use in invoke")
	return holdsData || isGetter || onlyRunsClosure || in.isFluent() || beginsWith(in.Name, quietVerbs)
}
