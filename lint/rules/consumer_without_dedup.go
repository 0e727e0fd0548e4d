package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// ConsumerWithoutDedup reports a side effect that a second delivery of a message repeats.
var ConsumerWithoutDedup = evctl.Rule{
	ID:       "lint/consumer-without-dedup",
	Severity: evctl.Warning,
	Doc: `A consumer inserts a row, adds to a column, sends mail or calls another system for each message, and does not deduplicate messages.

Brokers deliver at least once. After a crash, a rebalance or a slow acknowledgement, the same message arrives again and
the side effect is repeated. A producer's retry has the same result, also for a consumer that acknowledges first or never.
A map in memory does not help: a restart empties it. Lint follows calls to the side effect and to the acknowledgement.

Insert the message id into an inbox table in the transaction that does the work, and skip the message if the id is
already there. If the row has a natural key that comes from the message, use ` + "`ON CONFLICT DO NOTHING`" + `. Updates that set
state to the values in the message are already idempotent. So is a request with a stable idempotency key.
A constant step, as in n = n + 1, is not reported: lint cannot tell it from a version or a count of attempts, which may count each delivery.
An insert that is given the row's id or an idempotency key has low confidence, unless the consumer generates that value:
a unique index probably refuses the duplicate. So has a consumer that tests the state of a row and changes that row.

For Go and PostgreSQL, [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) provides the inbox.
The consumer of pavedroad/franz does not deduplicate by itself: give it the Handle method of an inbox.`,
}

func checkConsumerWithoutDedup(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	c := consumers{keyOrigins: newKeyOrigins(p), isLoopHandler: loopHandlers(p), isFranzHandler: franzHandlers(p)}
	for _, f := range p.Funcs {
		work, ack := c.repeatedWork(f)
		if work == nil || isDeduplicated(c.tracer, work) || c.belongsToCallee(work, ack) {
			continue
		}
		if acksItself := ack != nil; !acksItself && c.isAdapter(f, work) {
			f, work = calleeOfWork(work), work.Next // the adapted function gets the finding
		}
		finding := ConsumerWithoutDedup.At(work.Site.Pos, "%s does not deduplicate messages, so a redelivery repeats its side effect (%s)", f.Name, work.Sink)
		finding = f.About(finding, work, ack)
		finding.Path, finding.Remedy = work.Sink, useInbox
		report(finding, c.confidence(work))
	}
}

// consumers holds the message handlers of a program.
type consumers struct {
	keyOrigins
	isLoopHandler  map[*link.Func]bool // the handlers that a consumer loop calls with each message
	isFranzHandler map[*link.Func]bool // the handlers that pavedroad/franz calls without an inbox
}

// franzHandlers returns the handlers that are given to pavedroad/franz without an inbox.
// That package is evctl's Kafka consumer. It acknowledges for its handlers, and does not deduplicate.
func franzHandlers(p *link.Program) map[*link.Func]bool {
	handlers := map[*link.Func]bool{}
	for _, s := range paved.New(p).Sites(note.RoleConsume) {
		for _, handler := range p.Registered(s) {
			handlers[handler] = true
		}
	}
	return handlers
}

// repeatedWork returns a function's work: the effect that a second copy of a message repeats. Without one, work is nil.
// A function is a consumer if it acknowledges messages, is a registered handler, fetches messages in a loop,
// or lets a helper acknowledge. The result ack is set only in the first and the last case.
func (c consumers) repeatedWork(f *link.Func) (work, ack *link.Effect) {
	if work, ack = c.workBeforeAck(f, isDirectAck); work != nil {
		return work, ack
	}
	if work = c.workOfHandler(f); work != nil {
		return work, nil
	}
	if work = c.workAfterFetch(f); work != nil {
		return work, nil
	}
	return c.workBeforeAckHelper(f)
}

// workBeforeAck returns a repeatable effect and the acknowledgement that follows it.
func (c consumers) workBeforeAck(f *link.Func, isAck func(*link.Effect) bool) (work, ack *link.Effect) {
	for _, s := range f.Sites {
		ack = firstEffect(s.Effects, isAck)
		if ack == nil {
			continue
		}
		for _, earlier := range sitesBefore(s) {
			work = firstEffect(earlier.Effects, c.isRepeated)
			if work != nil && mayFollow(s, earlier) {
				return work, ack
			}
		}
	}
	return nil, nil
}

// workOfHandler returns a repeatable effect of a function that a consumer calls with each message.
// Any write of an outbox counts too, because a second row means a second event.
func (c consumers) workOfHandler(f *link.Func) *link.Effect {
	if !c.isFranzHandler[f] && !c.isLoopHandler[f] {
		return nil
	}
	return firstEffect(f.Effects, func(e *link.Effect) bool { return c.isRepeated(e) || e.Kind == catalog.Outbox })
}

// workAfterFetch returns a repeatable effect in a loop that fetches messages. The loop need
// not acknowledge: a producer's retry repeats a message too.
func (c consumers) workAfterFetch(f *link.Func) *link.Effect {
	for _, fetch := range f.Sites {
		if !receives(fetch) {
			continue
		}
		for _, s := range sitesAfter(fetch) {
			inSameIteration := s.InLoop && followsInIteration(s, fetch)
			handlesError := inDeeperErrorBranch(s, fetch)
			if !inSameIteration || handlesError {
				continue
			}
			if work := firstEffect(s.Effects, c.isRepeated); work != nil {
				return work
			}
		}
	}
	return nil
}

// workBeforeAckHelper is workBeforeAck for a function that leaves the acknowledgement to a callee:
//
//	c.record(delivery)
//	c.ack(delivery)
func (c consumers) workBeforeAckHelper(f *link.Func) (work, ack *link.Effect) {
	work, ack = c.workBeforeAck(f, isAckByHelper)
	if work == nil {
		return nil, nil
	}
	sitesBetween := f.Sites[work.Site.Index+1 : ack.Site.Index]
	precedesFetch := slices.ContainsFunc(sitesBetween, receives) // the work then does not belong to the acknowledged message
	if precedesFetch || slices.ContainsFunc(work.Through(), c.worksAndAcks) {
		return nil, nil
	}
	return work, ack
}

// worksAndAcks reports whether a function is a consumer by itself, and so has its own finding.
func (c consumers) worksAndAcks(f *link.Func) bool {
	work, _ := c.workBeforeAck(f, func(e *link.Effect) bool { return isDirectAck(e) || isAckByHelper(e) })
	return work != nil
}

// isDirectAck reports whether an effect is an acknowledgement by a call of the library itself, as in msg.Ack().
func isDirectAck(e *link.Effect) bool { return e.Kind == catalog.Ack && isDirectCall(e) }

// isAckByHelper reports whether a callee acknowledges the messages of its caller.
// A callee that runs a consumer acknowledges other messages. The signs of such a callee are that it
// acknowledges in a consumer's goroutine or in a queued task, that it fetches or subscribes,
// or that it acknowledges in a loop and also does other work.
func isAckByHelper(e *link.Effect) bool {
	isAckInCallee := e.Kind == catalog.Ack && !isDirectCall(e) && !isInCallback(e)
	isQueuedTask := e.How == effects.Later
	if !isAckInCallee || inConsumerGoroutine(e) || isQueuedTask {
		return false
	}
	if leadsTo(e.Site, catalog.Fetch) || leadsTo(e.Site, catalog.Consume) {
		return false
	}
	isWork := func(other *link.Effect) bool { return !isKind(other, catalog.Ack, catalog.Nack) }
	acksInLoop := e.Next.InLoop
	loopsOverWork := acksInLoop && slices.ContainsFunc(e.Site.Effects, isWork)
	return !loopsOverWork
}

// isRepeated reports whether a second run of an effect changes the result:
// a request without a stable key, a plain insert, or an update such as total = total + $1.
func (c consumers) isRepeated(e *link.Effect) bool {
	switch {
	case e.Kind == catalog.Mutate:
		return createsOnEachRun(e) && !c.hasStableKey(e)
	case addsDuplicate(e):
		return true
	case !e.IsWrite() || e.Verb == sqltext.Delete:
		return false
	}
	// The addition is in the SQL, or in the Go code, as in save(load(id).Balance + amount).
	return relay.Accumulates(e, c.tracer.Expressions(e)) || c.tracer.Accumulates(e)
}

// hasStableKey reports whether a request sends the same idempotency key for each delivery.
// If an SDK call has a key of unknown origin, the key counts as stable here, and [Undecided] deals with it.
func (c consumers) hasStableKey(request *link.Effect) bool {
	if hasKeyParameter(request) {
		return allOfKinds(c.originsOf(request), keys.Stable, keys.Unknown)
	}
	return allOfKinds(c.originsOf(request), keys.Stable)
}

// belongsToCallee reports whether the work happens in a callee that is a consumer itself, and so gets the finding.
// The handler of a loop always gets it. A callee that acknowledges or fetches gets it only if the caller
// has no acknowledgement of its own: neither ack, nor the one that pavedroad/franz makes for it.
func (c consumers) belongsToCallee(work, ack *link.Effect) bool {
	callerAcks := ack != nil || c.isFranzHandler[work.Site.In]
	return slices.ContainsFunc(work.Through(), func(callee *link.Func) bool {
		if c.isLoopHandler[callee] {
			return true
		}
		calleeConsumes := callee.Has(catalog.Ack) || callee.Has(catalog.Fetch)
		return calleeConsumes && !callerAcks
	})
}

// isAdapter reports whether a function literal only passes each message to one function of the repository,
// which then gets the finding:
//
//	subscribe(func(m Message) error { return s.handle(m) })
func (c consumers) isAdapter(f *link.Func, work *link.Effect) bool {
	isLiteralHandler := isFuncLiteral(f) && !c.isFranzHandler[f] && !f.Has(catalog.Fetch)
	isInCallee := !isDirectCall(work) && !isInCallback(work)
	if !isLiteralHandler || !isInCallee {
		return false
	}
	callee := calleeOfWork(work)
	hasOtherCalls := slices.ContainsFunc(f.Effects, func(e *link.Effect) bool { return e.Site != work.Site })
	return !callee.Generated && !callee.Library && !hasOtherCalls
}

// calleeOfWork returns the next function on the call chain of some work, which must not be a direct call.
func calleeOfWork(work *link.Effect) *link.Func { return work.Next.Site.In }

// confidence is low if a unique key or the state of a row probably refuses the repeat.
// These guesses do not apply to a handler of pavedroad/franz, which is expected to use the library's inbox.
func (c consumers) confidence(work *link.Effect) link.Confidence {
	if c.isFranzHandler[work.Site.In] {
		return work.Confidence
	}
	if c.keyRefuses(work) || c.stateRefuses(work) || followsTransition(work) {
		return link.Low
	}
	return work.Confidence
}

// keyRefuses reports whether a primary key or a unique index probably refuses the repeat of some work.
// The work must be, or share a transaction with, an insert whose id is not generated anew for each delivery:
//
//	db.Exec("INSERT INTO orders (id, total) VALUES ($1, $2)", event.OrderID, event.Total)
func (c consumers) keyRefuses(work *link.Effect) bool {
	isInsert := work.IsWrite() && createsOnEachRun(work)
	if isInsert && c.tracer.SetsID(work) {
		return true
	}
	funcEffects := work.Site.In.Effects
	return slices.ContainsFunc(funcEffects, func(insert *link.Effect) bool {
		sharesTransaction := insert.InTx && work.InTx
		isTheWork := insert.At() == work.At() // both end at the same library call
		failsWithWork := isTheWork || sharesTransaction
		if !failsWithWork || !insert.IsWrite() || !relay.NamesKey(insert) {
			return false
		}
		generatesID := func(e *link.Effect) bool {
			return isKind(e, catalog.NewID, catalog.NewOrderedID) && runsBefore(e, insert)
		}
		return !slices.ContainsFunc(funcEffects, generatesID)
	})
}

// stateRefuses reports whether a function in the call chain of some work tests the state of a row, and changes that row.
// A second delivery then probably stops at the test:
//
//	if order.State != "open" { return nil }
//	db.Exec("UPDATE orders SET state = 'paid' WHERE id = $1", order.ID)
func (c consumers) stateRefuses(work *link.Effect) bool {
	if work == nil { // the call chain has ended
		return false
	}
	if refusesInCallee := c.stateRefuses(work.Next); refusesInCallee {
		return true
	}
	return slices.ContainsFunc(work.Site.In.Effects, func(e *link.Effect) bool {
		updatesAfterTest := e.IsWrite() && !createsOnEachRun(e) && c.tracer.ReadsState(e)
		if updatesAfterTest {
			return true
		}
		// UPDATE … SET state = 'paid' WHERE state = 'open', with a test of the changed rows
		return relay.ChangesState(e) && runsBefore(e, work) && showsOutcome(c.tracer, e)
	})
}
