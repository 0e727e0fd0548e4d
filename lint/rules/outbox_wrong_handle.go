package rules

import (
	"cmp"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/transaction"
	"github.com/evctl/evctl/lint/link"
)

// OutboxWrongHandle reports an outbox row that is not written in the transaction of its state.
var OutboxWrongHandle = evctl.Rule{
	ID:       "lint/outbox-wrong-handle",
	Severity: evctl.Error,
	Doc: `State and its outbox row are not written in the same transaction: one of them uses the connection pool, or a second transaction.

A statement on the pool commits immediately and on its own. If the transaction then rolls back, the state exists without
its event, or the event without its state. This is the dual write that the outbox should prevent. Tests pass, because
both rows appear when nothing fails. The statement on the pool can also block on locks that the transaction holds, while
the transaction waits for it.

Write both through the transaction: pass ` + "`tx`" + `, or the context that holds it, to every function that writes, and insert the
row before the commit.

Lint follows the transaction through parameters, fields, closures and ` + "`context.WithValue`" + `. That covers sqlc's ` + "`WithTx`" + `,
GORM's sessions and your own unit of work. If a function receives its handle or its context, every caller must pass the transaction.

## Verdicts

| The outbox row and the write | Verdict |
|---|---|
| use one transaction, or a savepoint in it | safe |
| use the pool or two transactions, or the row follows the commit | error |
| use a transaction and the handle that began it, unless every caller passes a transaction as that handle | error |
| use another handle from a map, a slice or unknown code, or use a transaction on some paths only | undecided |
| use one transaction, but one of them runs in a goroutine or may follow the commit | undecided |
| are apart because a stored closure, such as an after-commit hook, inserts the row | undecided |
| share a transaction, but the function has a second write outside it that has no outbox row of its own | undecided |

A caller's write outside the transaction is a separate step, and is not reported. An insert with no write beside it gets no verdict.

## Inserts that look like outbox inserts

An insert that only looks like an outbox insert is safe in the write's transaction, and undecided outside it. The signs are:

- A relay publishes the table.
- The table, its columns or the function are named for events, or the insert stores a value of a type named ` + "`…Event`" + `.
- The module has an outbox, and lint cannot tell which table the SQL names.
- The package, type or function is named for an outbox, and the function has no known outbox insert.

A table that is an outbox only by such a name may really hold state. An insert into another outbox outside that table's
transaction is therefore undecided. To decide these cases, [declare](https://github.com/evctl/evctl/blob/main/docs/reference/sinks.md)
the function with ` + "`//evctl:outbox`" + ` or ` + "`//evctl:store`" + `.

If an outbox shows none of these signs and its relay is in another module, its inserts are not checked.
Declare the function that inserts with ` + "`//evctl:outbox`" + `.`,
}

// passTransaction is the remedy for a write whose database handle could not be followed.
const passTransaction = "pass the transaction to the function that writes: as a parameter, in a field, or with context.WithValue"

func checkOutboxWrongHandle(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	reported := map[*link.Site]bool{}              // a call may be in several pairs, and gets one finding
	firstFinding := map[*link.Func]evctl.Finding{} // the later findings of a function inherit its ids; see distinguish
	for _, pair := range proofsOf(p).pairs {       // each is a write of state and an outbox row, with a verdict on their transactions
		if pair.State != transaction.Unsafe {
			answer := answerOn(link.OutboxQuestion, pair.Row, pair.Verdict)
			p.Answers = append(p.Answers, answer.Showing(pair.Write.Chain(), pair.Row.Chain(), pair.Related))
			continue
		}
		finding, site := wrongHandleFinding(pair)
		if reported[site] {
			continue
		}
		reported[site] = true
		f := pair.Row.Site.In
		if first, ok := firstFinding[f]; ok {
			distinguish(&finding, site, first)
		} else {
			firstFinding[f] = finding
		}
		report(finding, min(pair.Write.Confidence, pair.Row.Confidence))
	}
}

// wrongHandleFinding returns the finding about an unsafe pair, and the call site of the write that misses the transaction.
func wrongHandleFinding(pair transaction.Pair) (evctl.Finding, *link.Site) {
	// The message reads "F writes <written> <how> <other>". By default, the outbox row is outside the transaction.
	outside, written, other := pair.Row, "the outbox", pair.Write.Object()
	how := "through the connection pool (%s), not in the same transaction as"
	switch {
	case pair.Late: // the row is inserted after its transaction has ended
		how = "(%s) after the end of its transaction, not with"
	case pair.OnPool == pair.Write: // the state is written through the pool
		outside = pair.Write
		written, other = other, written // the message then names the state first
	case pair.OnPool == nil: // neither uses the pool, so there are two transactions
		how = "in a separate transaction (%s), not in that of"
	}
	f := pair.Row.Site.In
	finding := OutboxWrongHandle.At(outside.Site.Pos, "%s writes %s %s %s", f.Name, written, fmt.Sprintf(how, outside.Sink), other)
	finding = f.About(finding, pair.Write, pair.Row)
	if dependsOnCaller := pair.Caller.Line > 0; dependsOnCaller {
		finding.Related = append(finding.Related, evctl.Related{Position: pair.Caller, Message: "this call gives no common transaction"})
	}
	finding.Path = outside.Sink
	finding.Remedy = "write both through the same transaction"
	return finding, outside.Site
}

// distinguish gives the second or a later finding of a function its own fingerprint. Releases up to 0.2 made
// only one finding for a function. The ids of the first finding become former ids, so that an old waiver still applies.
func distinguish(finding *evctl.Finding, site *link.Site, first evctl.Finding) {
	finding.Key += "|" + callKey(site)
	finding.Site = finding.ID()
	finding.FormerIDs = []string{first.ID(), codefacts.Spell(first)}
	finding.FormerPaths = []string{first.Path}
}

// answerOn returns the answer about an effect that is safe or undecided.
func answerOn(q link.Question, e *link.Effect, v transaction.Verdict) link.Answer {
	a := link.Answer{Question: q, Position: e.Site.Pos, Subject: e.Site.In.Subject(), Safe: v.State == transaction.Safe, Reason: v.Reason}
	if !a.Safe {
		a.Remedy = cmp.Or(v.Remedy, passTransaction)
	}
	return a
}
