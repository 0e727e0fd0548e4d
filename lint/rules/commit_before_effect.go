package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// CommitBeforeEffect reports a message that is acknowledged before its processing has finished.
var CommitBeforeEffect = evctl.Rule{
	ID:       "lint/commit-before-effect",
	Severity: evctl.Error,
	Doc: `A consumer acknowledges a message, or commits its offset, before processing it.

If the process stops in between, or processing fails, the broker does not redeliver the message and it is silently lost.
Some clients commit automatically when they return a message; kafka-go's ` + "`ReadMessage`" + ` does so in a consumer group.

Process the message first and acknowledge it afterwards, so that a failure causes a redelivery. Make the processing
idempotent.

The rule also applies when the work is passed to a goroutine or a channel and the consumer does not wait for it to finish.
A broadcast over Redis Pub/Sub that follows the work and the acknowledgement is not reported.`,
}

func checkCommitBeforeEffect(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		ack, work := ackBeforeWork(f)
		when := "before processing it"
		if ack == nil {
			ack, work = ackDuringWork(f)
			when = "while it may still be processed asynchronously"
		}
		if ack == nil {
			continue
		}
		finding := f.About(CommitBeforeEffect.At(ack.Site.Pos, "%s acknowledges the message (%s) %s (%s)", f.Name, ack.Sink, when, work.Sink), ack, work)
		finding.Path = ack.Sink
		finding.Remedy = "acknowledge the message after processing has finished"
		report(finding, min(ack.Confidence, work.Confidence))
	}
}

// ackWithoutWork returns the acknowledgement that a call site makes, or nil.
// A call that also changes state, such as processAndAck(msg), does not count.
func ackWithoutWork(s *link.Site) *link.Effect {
	ack := firstEffect(s.Effects, func(e *link.Effect) bool {
		return e.Kind == catalog.Ack && !isInCallback(e) && relay.Inline(e) // the acknowledgement is complete when the call returns
	})
	if ack == nil || hasLastingEffect(s) {
		return nil
	}
	return ack
}

// ackBeforeWork returns an acknowledgement, and work on the same message that follows it:
//
//	msg.Ack()
//	store(msg)
func ackBeforeWork(f *link.Func) (ack, work *link.Effect) {
	for _, s := range f.Sites {
		ack = ackWithoutWork(s)
		if ack == nil || endsIteration(f.Body, s.Index) {
			continue
		}
		// An earlier read counts too, because processing often begins with loading the state.
		workHasBegun := slices.ContainsFunc(sitesBefore(s), hasLastingEffect) || anySiteLeadsTo(sitesBefore(s), catalog.Read)
		for _, later := range sitesAfter(s) {
			work = workAfterAck(later, ack, workHasBegun)
			if work == nil || !link.Together(ack, work) {
				continue
			}
			// The order in the source holds only within one goroutine, or if the acknowledging goroutine starts the other.
			isOrdered := relay.SameGoroutine(s, later) || relay.Starts(s, later)
			if isOrdered && followsInIteration(later, s) {
				return ack, work
			}
		}
	}
	return nil, nil
}

// workAfterAck returns the effect of a call site that counts as processing the message, or nil.
// Normally that is a lasting effect, which changes state outside the process. There are two exceptions:
//   - If the work began before the acknowledgement, a broadcast does not count. It only announces the result.
//   - If the work has not begun and the function calls the acknowledgement directly, even a read counts.
func workAfterAck(s *link.Site, ack *link.Effect, workHasBegun bool) *link.Effect {
	work := keys.Lasting(s)
	switch {
	case workHasBegun && work != nil && isBroadcast(work):
		return firstEffect(s.Effects, func(e *link.Effect) bool { return keys.Lasts(e) && !isBroadcast(e) })
	case !workHasBegun && work == nil && isDirectAck(ack):
		return effectOfKind(s, catalog.Read)
	}
	return work
}

// endsIteration reports whether a call site is in a block that ends with continue or break.
// The code after that block is about other messages.
// The search starts with the steps of the function's body, and descends to the block that holds the call.
func endsIteration(block []effects.Step, siteIndex int) bool {
	blockEndsIteration := endsWith(block, effects.Leave)
	inArm := func(arm effects.Arm) bool { return endsIteration(arm.Steps, siteIndex) }
	return slices.ContainsFunc(block, func(step effects.Step) bool {
		if isTheCall := step.Op == effects.Do && step.Site == siteIndex; isTheCall {
			return blockEndsIteration
		}
		if endsIteration(step.Steps, siteIndex) {
			return true
		}
		return slices.ContainsFunc(step.Arms, inArm)
	})
}

// ackDuringWork returns an acknowledgement, and asynchronous work that was started before it and not awaited:
//
//	go store(msg)
//	msg.Ack()
func ackDuringWork(f *link.Func) (ack, work *link.Effect) {
	for _, s := range f.Sites {
		ack = ackWithoutWork(s)
		if ack == nil || followsSynchronousWork(s) {
			continue
		}
		for _, earlier := range sitesBefore(s) {
			work = asynchronousWork(earlier, ack)
			if work == nil || !followsInIteration(s, earlier) {
				continue
			}
			if link.Together(ack, work) && !relay.Awaited(earlier, s) {
				return ack, work
			}
		}
	}
	return nil, nil
}

// followsSynchronousWork reports whether the goroutine of a call site has a lasting effect before that site.
// That effect then counts as the processing of the message, and any asynchronous work as an extra.
func followsSynchronousWork(s *link.Site) bool {
	return slices.ContainsFunc(sitesBefore(s), func(earlier *link.Site) bool {
		runsAlike := earlier.How == s.How // for example, both calls run at once, or both are deferred
		return runsAlike && relay.SameGoroutine(earlier, s) && hasLastingEffect(earlier)
	})
}

// asynchronousWork returns the effect by which a call site hands the message to another goroutine, or nil.
// The effect is the work of a go statement, or a send on a channel.
func asynchronousWork(s *link.Site, ack *link.Effect) *link.Effect {
	if runsInStartedGoroutine := relay.Starts(ack.Site, s); runsInStartedGoroutine {
		return keys.Lasting(s)
	}
	if !relay.SameGoroutine(ack.Site, s) {
		return nil
	}
	// A send counts only if it carries a message of the library that acknowledges.
	importPath := catalog.Entry{Func: ack.Func}.Package()
	library := brokerLibrary(importPath)
	for _, e := range s.Effects {
		isChannelSend := e.Kind == catalog.HandOff && relay.Inline(e)
		if !isChannelSend {
			continue
		}
		send := e.At()
		if sent := send.Roles[catalog.Value]; library.isMessage(send.In, sent, 0) {
			return e
		}
	}
	return library.sendInCallee(s)
}

// A brokerLibrary is the import path of a broker's client.
type brokerLibrary string

// sendInCallee returns the channel send by which a callee queues the message, or nil.
// A callee that waits for the result does not count.
//
//	pool.Submit(msg) // runs p.jobs <- msg
func (l brokerLibrary) sendInCallee(s *link.Site) *link.Effect {
	isPassedMessage := func(v effects.Value) bool {
		return isOwnParam(v) && v.Index < len(s.Args) && l.isMessage(s.In, s.Args[v.Index], 0)
	}
	sendsMessage := func(e *link.Effect) bool {
		sent := e.Site.Roles[catalog.Value]
		return e.Kind == catalog.HandOff && (isPassedMessage(sent) || slices.ContainsFunc(sent.Parts, isPassedMessage))
	}
	for _, callee := range s.Targets {
		waits := slices.ContainsFunc(callee.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Await })
		if waits || isCallback(callee) {
			continue
		}
		if inCallee := firstEffect(callee.Effects, sendsMessage); inCallee != nil {
			send := *inCallee // a copy whose call chain starts at s, as the finding needs
			send.Site, send.Next = s, inCallee
			return &send
		}
	}
	return nil
}

// maxMessageDepth bounds the fields, calls and wrappers between a message and a value that holds it.
const maxMessageDepth = 4

// isMessage reports whether a value of f is, or wraps, a message of the library:
// a fetched message, its body, or a parameter of a handler or of a function literal.
func (l brokerLibrary) isMessage(f *link.Func, v effects.Value, depth int) bool {
	switch {
	case depth > maxMessageDepth:
		return false
	case v.Kind == effects.Param: // a function literal may be a handler that the catalogue does not know
		return f.Consumer || isFuncLiteral(f)
	case v.Base != nil: // v is a field, and v.Base is its struct
		return l.isMessage(f, *v.Base, depth+1)
	case v.Kind == effects.Field: // the struct is unknown, so the field's qualified name decides
		field := v.Text
		isOfLibrary := strings.HasPrefix(field, string(l)+".")
		return isOfLibrary && isOneOf(unqualified(field), "Value", "Body", "Data", "Payload")
	}
	parts := v.Parts
	if call := producerOf(f, v); call != nil {
		if isCataloguedAs(call, catalog.Fetch) {
			return true
		}
		if l.isMessage(f, call.Recv, depth+1) { // a method of a message, as in msg.Data()
			return true
		}
		if buildsFromArgs := v.Type != "" && len(call.Effects) == 0; buildsFromArgs { // a constructor or a decoder
			parts = call.Args
		}
	}
	return slices.ContainsFunc(parts, func(part effects.Value) bool { return l.isMessage(f, part, depth+1) })
}
