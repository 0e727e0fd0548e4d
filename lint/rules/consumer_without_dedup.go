package rules

import (
	"slices"
	"strings"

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

// ConsumerWithoutDedup is work that a second delivery does again.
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
	plain := map[*link.Func]bool{} // pavedroad/franz commits the offset after them
	for _, s := range paved.New(p).Sites(note.RoleConsume) {
		for _, h := range p.Registered(s) {
			plain[h] = true
		}
	}
	c := consumers{newKeyOrigins(p), wrappedHandlers(p)}
	for _, f := range p.Funcs {
		effect, ack := c.addsBeforeAck(f, isDirectAck)
		if i := slices.IndexFunc(f.Effects, func(e *link.Effect) bool {
			return (plain[f] || c.handlers[f]) && (c.happensAgain(e) || e.Kind == catalog.Outbox)
		}); effect == nil && i >= 0 {
			effect = f.Effects[i]
		}
		if effect == nil {
			effect = c.addsAfterFetch(f)
		}
		if effect == nil {
			effect, ack = c.addsBeforeHelper(f)
		}
		if effect == nil || guarded(c.tracer, effect) || slices.ContainsFunc(effect.Through(), func(g *link.Func) bool {
			return c.handlers[g] || ack == nil && !plain[f] && (g.Has(catalog.Ack) || g.Has(catalog.Fetch))
		}) {
			continue
		}
		if ack == nil && !plain[f] && f.Outer != "" && !f.Has(catalog.Fetch) && effect.Next != nil && effect.Arg < 0 && forwards(f, effect) {
			f, effect = effect.Next.Site.In, effect.Next
		}
		finding := f.About(ConsumerWithoutDedup.At(effect.Site.Pos, "%s does not deduplicate messages, so a redelivery repeats its side effect (%s)",
			f.Name, effect.Sink), effect, ack)
		finding.Path = effect.Sink
		finding.Remedy = "insert the message's id into an inbox table, in the transaction that does the work; see evctl's pavedroad/inbox (docs/library/inbox.md)"
		sure := effect.Confidence
		if !plain[f] && (c.keyRefuses(f, effect) || c.stateRefuses(effect) || followsTransition(effect)) {
			sure = link.Low
		}
		report(finding, sure)
	}
}

type consumers struct {
	keyOrigins
	handlers map[*link.Func]bool
}

// forwards reports whether all effects of a function are those of one call of the repository's own code.
func forwards(f *link.Func, effect *link.Effect) bool {
	callee := effect.Next.Site.In
	return !callee.Generated && !callee.Library && !slices.ContainsFunc(f.Effects, func(e *link.Effect) bool { return e.Site != effect.Site })
}

// keyRefuses reports whether an effect is, or shares a transaction with, an insert
// that is given the row's id, and no id is generated on the way there.
func (c consumers) keyRefuses(f *link.Func, effect *link.Effect) bool {
	return effect.IsWrite() && adds(effect) && c.tracer.SetsID(effect) || slices.ContainsFunc(f.Effects, func(insert *link.Effect) bool {
		return (insert.At() == effect.At() || insert.InTx && effect.InTx) && insert.IsWrite() && relay.NamesKey(insert) &&
			!slices.ContainsFunc(f.Effects, func(e *link.Effect) bool {
				return (e.Kind == catalog.NewID || e.Kind == catalog.NewOrderedID) && runsBefore(e, insert)
			})
	})
}

// stateRefuses reports whether a function on the way to an effect tests the state of a row, and changes that row.
func (c consumers) stateRefuses(effect *link.Effect) bool {
	return effect != nil && (c.stateRefuses(effect.Next) || slices.ContainsFunc(effect.Site.In.Effects, func(e *link.Effect) bool {
		return e.IsWrite() && !adds(e) && c.tracer.ReadsState(e) || relay.ChangesState(e) && runsBefore(e, effect) && showsOutcome(c.tracer, e)
	}))
}

// followsTransition reports whether a function on the way to an effect first locks a row, reads its state and
// changes that state. A repeat then probably stops at the new state.
func followsTransition(effect *link.Effect) bool {
	if effect == nil {
		return false
	}
	sites := effect.Site.In.Sites[:effect.Site.Index]
	return followsTransition(effect.Next) || anyEffect(sites, func(update *link.Effect) bool {
		return anyEffect(sites, func(read *link.Effect) bool {
			return relay.ChangesLockedState(read, update) && runsBefore(read, update)
		})
	})
}

// showsOutcome reports whether the code learns if a statement has changed a row.
func showsOutcome(tracer *keys.Tracer, e *link.Effect) bool {
	return tracer.CountsRows(e) || strings.Contains(e.Sink, ".Query") || strings.Contains(e.Sink, ".Get")
}

// happensAgain reports whether a second delivery has an effect a second time.
func (c consumers) happensAgain(e *link.Effect) bool {
	if e.Kind == catalog.Mutate {
		return adds(e) && !c.keyed(e)
	}
	return adds(e) && !e.Ignore ||
		e.IsWrite() && e.Verb != sqltext.Delete && (relay.Accumulates(e, c.tracer.Expressions(e)) || c.tracer.Accumulates(e))
}

// keyed reports whether a request has a stable key. The key of an SDK's call that is not followed is
// left to [Undecided].
func (c consumers) keyed(e *link.Effect) bool {
	origins := c.of(e)
	return only(origins, keys.Stable) || takesKey(e) && only(origins, keys.Stable, keys.Unknown)
}

// takesLock reports whether an effect on a cache is in a function that is named for a lock.
func takesLock(e *link.Effect) bool {
	return slices.ContainsFunc(e.Through(), func(f *link.Func) bool { return hasAny(nameWords(f.Name), "lock", "locker", "mutex") })
}

// guarded reports whether the function of an effect, or what it calls, remembers messages: in a cache, in
// an inbox, or by a row that must not be there already. A lookup or an upsert of other data does not.
func guarded(tracer *keys.Tracer, effect *link.Effect) bool {
	f := effect.Site.In
	return anyEffect(f.Sites, func(e *link.Effect) bool {
		switch {
		case isInbox(e.Table):
			return true
		case e.Kind == catalog.CacheGuard || e.Kind == catalog.CacheRead:
			return !takesLock(e) && (e.Kind == catalog.CacheGuard || marksLater(f, e, effect))
		}
		return e.Ignore && (e.At() == effect.At() || showsOutcome(tracer, e))
	})
}

// marksLater reports whether a function writes the cache that it has read, other than with data that it loads before its work.
func marksLater(f *link.Func, look, work *link.Effect) bool {
	return anyEffect(f.Sites, func(mark *link.Effect) bool {
		return mark.Kind == catalog.CacheWrite && !anyEffect(f.Sites, func(load *link.Effect) bool {
			return (load.Kind == catalog.Read || load.Kind == catalog.Send || load.Kind == catalog.RPC) &&
				runsBefore(look, load) && runsBefore(load, mark) && runsBefore(mark, work)
		})
	})
}

// runsBefore reports whether an effect stands before another one of the same function.
func runsBefore(a, b *link.Effect) bool {
	for a.Site == b.Site && a.Next != nil && b.Next != nil {
		a, b = a.Next, b.Next
	}
	return a.Site.In == b.Site.In && a.Site.Index < b.Site.Index
}

func isInbox(table string) bool {
	for _, word := range [...]string{"inbox", "processed", "dedup", "consumed", "handled", "idempot"} {
		if strings.Contains(strings.ToLower(table), word) {
			return true
		}
	}
	return false
}

// addsBeforeAck returns an effect that a second delivery has again, and the
// acknowledgement behind it.
func (c consumers) addsBeforeAck(f *link.Func, isAck func(*link.Effect) bool) (effect, ack *link.Effect) {
	for _, s := range f.Sites {
		acks := slices.IndexFunc(s.Effects, isAck)
		if acks < 0 {
			continue
		}
		for _, before := range f.Sites[:s.Index] {
			if i := slices.IndexFunc(before.Effects, c.happensAgain); i >= 0 && s.Before.Has(before.Index) {
				return before.Effects[i], s.Effects[acks]
			}
		}
	}
	return nil, nil
}

// addsBeforeHelper is addsBeforeAck for a function that leaves the acknowledgement to a callee:
//
//	c.record(delivery)
//	c.ack(delivery)
func (c consumers) addsBeforeHelper(f *link.Func) (effect, ack *link.Effect) {
	effect, ack = c.addsBeforeAck(f, isAckByHelper)
	if effect == nil {
		return nil, nil
	}
	isSetup := slices.ContainsFunc(f.Sites[effect.Site.Index+1:ack.Site.Index], receives)
	if isSetup || slices.ContainsFunc(effect.Through(), c.addsBeforeOwnAck) {
		return nil, nil
	}
	return effect, ack
}

// addsBeforeOwnAck reports whether a function is a consumer by itself, and so has its own finding.
func (c consumers) addsBeforeOwnAck(f *link.Func) bool {
	effect, _ := c.addsBeforeAck(f, func(e *link.Effect) bool { return isDirectAck(e) || isAckByHelper(e) })
	return effect != nil
}

func isDirectAck(e *link.Effect) bool { return e.Kind == catalog.Ack && e.Next == nil }

// isAckByHelper reports whether a callee acknowledges the messages of its caller.
// A callee that runs a consumer acknowledges other messages.
func isAckByHelper(e *link.Effect) bool {
	if e.Kind != catalog.Ack || e.Next == nil || e.Arg >= 0 || e.Apart || e.How == effects.Later {
		return false
	}
	if has(e.Site, catalog.Fetch) || has(e.Site, catalog.Consume) {
		return false
	}
	isWork := func(other *link.Effect) bool { return other.Kind != catalog.Ack && other.Kind != catalog.Nack }
	loopsOverWork := e.Next.InLoop && slices.ContainsFunc(e.Site.Effects, isWork)
	return !loopsOverWork
}

// addsAfterFetch returns an effect that a loop has again for a second copy of a message. The loop need
// not acknowledge: a producer's retry repeats a message too.
func (c consumers) addsAfterFetch(f *link.Func) *link.Effect {
	for _, fetch := range f.Sites {
		if !receives(fetch) {
			continue
		}
		for _, s := range f.Sites[fetch.Index+1:] {
			if !s.InLoop || !s.Turn.Has(fetch.Index) || len(s.Arms) > len(fetch.Arms) {
				continue
			}
			if i := slices.IndexFunc(s.Effects, c.happensAgain); i >= 0 {
				return s.Effects[i]
			}
		}
	}
	return nil
}

// adds reports whether an effect adds something each time it happens.
func adds(e *link.Effect) bool {
	switch {
	case e.Kind == catalog.Mutate: // but for one that signs in
		return !readsByName(e.At().In.Name)
	case !e.IsWrite():
		return false
	case e.Verb != sqltext.Unknown:
		return e.Verb == sqltext.Insert
	}
	method := e.Func[strings.LastIndexByte(e.Func, '.')+1:]
	return strings.HasPrefix(method, "Insert") || strings.HasPrefix(method, "Create")
}
