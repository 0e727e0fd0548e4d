package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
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
the side effect is repeated.

Insert the message id into an inbox table in the transaction that does the work, and skip the message if the id is
already there. If the row has a natural key that comes from the message, use ` + "`ON CONFLICT DO NOTHING`" + `. Updates that set
state to the values in the message are already idempotent. An insert that is given the row's id has low confidence,
unless the consumer generates ids: the primary key probably refuses the duplicate.

For Go and PostgreSQL, [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/guides/inbox.md) provides the inbox.
The consumer of pavedroad/franz does not deduplicate by itself: give it the Handle method of an inbox.`,
}

func checkConsumerWithoutDedup(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	plain := map[*link.Func]bool{} // pavedroad/franz commits the offset after them
	for _, s := range paved.New(p).Sites(note.RoleConsume) {
		for _, h := range p.Registered(s) {
			plain[h] = true
		}
	}
	wrapped := wrappedHandlers(p)
	for _, f := range p.Funcs {
		effect, ack := addsPerMessage(f)
		if i := slices.IndexFunc(f.Effects, func(e *link.Effect) bool { return happensAgain(e) || e.Kind == catalog.Outbox }); effect == nil && (plain[f] || wrapped[f]) && i >= 0 {
			effect = f.Effects[i]
		}
		if effect == nil || guarded(f) || slices.ContainsFunc(effect.Through(), func(g *link.Func) bool { return wrapped[g] }) {
			continue
		}
		finding := f.About(ConsumerWithoutDedup.At(effect.Site.Pos, "%s does not deduplicate messages, so a redelivery repeats its side effect (%s)",
			f.Name, effect.Path()), effect, ack)
		finding.Path = effect.Sink
		finding.Remedy = "insert the message's id into an inbox table, in the transaction that does the work; see evctl's pavedroad/inbox (docs/guides/inbox.md)"
		sure := effect.Confidence
		if !plain[f] && keyRefuses(f, effect) {
			sure = link.Low
		}
		report(finding, sure)
	}
}

// keyRefuses reports whether an effect is, or shares a transaction with, an insert
// that is given the row's id, and no id is generated on the way there.
func keyRefuses(f *link.Func, effect *link.Effect) bool {
	return slices.ContainsFunc(f.Effects, func(insert *link.Effect) bool {
		return (insert.At() == effect.At() || insert.InTx && effect.InTx) && insert.IsWrite() && relay.NamesKey(insert) &&
			!slices.ContainsFunc(f.Effects, func(e *link.Effect) bool {
				return (e.Kind == catalog.NewID || e.Kind == catalog.NewOrderedID) && e.Site.Index <= insert.Site.Index
			})
	})
}

// happensAgain reports whether a second delivery has an effect a second time.
func happensAgain(e *link.Effect) bool { return adds(e) || relay.Accumulates(e) }

// takesLock reports whether an effect on a cache is in a function that is named for a lock.
func takesLock(e *link.Effect) bool {
	return slices.ContainsFunc(e.Through(), func(f *link.Func) bool { return hasAny(nameWords(f.Name), "lock", "locker", "mutex") })
}

// guarded reports whether a function, or what it calls, remembers messages: in
// a cache, in an inbox, or by a row that must not be there already.
func guarded(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool {
			return (e.Kind == catalog.CacheGuard || e.Kind == catalog.CacheRead) && !takesLock(e) || e.Ignore || isInbox(e.Table)
		})
	})
}

func isInbox(table string) bool {
	for _, word := range [...]string{"inbox", "processed", "dedup", "consumed", "handled", "idempot"} {
		if strings.Contains(strings.ToLower(table), word) {
			return true
		}
	}
	return false
}

// addsPerMessage returns an effect that a second delivery has again, and the
// acknowledgement behind it.
func addsPerMessage(f *link.Func) (effect, ack *link.Effect) {
	for _, s := range f.Sites {
		acks := slices.IndexFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Ack && e.Next == nil })
		if acks < 0 {
			continue
		}
		for _, before := range f.Sites[:s.Index] {
			if i := slices.IndexFunc(before.Effects, happensAgain); i >= 0 && s.Before.Has(before.Index) {
				return before.Effects[i], s.Effects[acks]
			}
		}
	}
	return nil, nil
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
