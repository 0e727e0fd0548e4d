package rules

import (
	"cmp"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/transaction"
	"github.com/evctl/evctl/lint/link"
)

// OutboxWrongHandle is an outbox that is not in the transaction of the state.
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

The transaction is followed through parameters, fields, closures and contexts. An insert whose transaction cannot be
followed is undecided. So is one in a goroutine, and a write outside the transaction that only looks like an outbox insert.`,
}

// passTransaction is what decides a write whose handle could not be followed.
const passTransaction = "pass the transaction to the function that writes: as a parameter, in a field, or with context.WithValue"

func checkOutboxWrongHandle(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	reported, first := map[*link.Site]bool{}, map[*link.Func]evctl.Finding{}
	for _, pair := range proofsOf(p).pairs {
		write, row, f := pair.Write, pair.Row, pair.Row.Site.In
		if pair.State != transaction.Unsafe {
			p.Answers = append(p.Answers, answerOn(link.OutboxQuestion, row, pair.Verdict).Showing(write.Chain(), row.Chain()))
			continue
		}
		astray, what, other, how := row, "the outbox", write.Object(), "through the connection pool (%s), not in the same transaction as"
		switch {
		case pair.Late:
			how = "(%s) after the end of its transaction, not with"
		case pair.OnPool == write:
			astray, what, other = write, other, what
		case pair.OnPool == nil:
			how = "in a separate transaction (%s), not in that of"
		}
		if reported[astray.Site] {
			continue
		}
		reported[astray.Site] = true
		finding := f.About(OutboxWrongHandle.At(astray.Site.Pos, "%s writes %s %s %s", f.Name, what, fmt.Sprintf(how, astray.Sink), other), write, row)
		if pair.Caller.Line > 0 {
			finding.Related = append(finding.Related, evctl.Related{Position: pair.Caller, Message: "this call gives no common transaction"})
		}
		finding.Path = astray.Sink
		finding.Remedy = "write both through the same transaction"
		if earlier, ok := first[f]; ok { // releases up to da1e29a made one finding of a function
			finding.Key += "|" + callKey(astray.Site)
			finding.Site, finding.FormerIDs, finding.FormerPaths = finding.ID(), []string{earlier.ID()}, []string{earlier.Path}
		} else {
			first[f] = finding
		}
		report(finding, min(write.Confidence, row.Confidence))
	}
}

// answerOn returns the answer about an effect that is safe or undecided.
func answerOn(q link.Question, e *link.Effect, v transaction.Verdict) link.Answer {
	a := link.Answer{Question: q, Position: e.Site.Pos, Subject: e.Site.In.Subject(), Safe: v.State == transaction.Safe, Reason: v.Reason}
	if !a.Safe {
		a.Remedy = cmp.Or(v.Remedy, passTransaction)
	}
	return a
}
