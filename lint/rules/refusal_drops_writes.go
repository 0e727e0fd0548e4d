package rules

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// refusalDropsWrites reports a handler whose refusal rolls back only the writes after its last recovery point.
var refusalDropsWrites = evctl.Rule{
	ID:       "lint/refusal-drops-writes",
	Severity: evctl.Error,
	Doc: `A handler of pavedroad/idempotency writes after a recovery point, and can then refuse, which rolls back only that write.

A payout debits an account, calls ` + "`Checkpoint`" + `, is declined by the bank, credits the money back and answers 402.
The debit stays, the credit is rolled back, and the 402 is final.

Make each write a [named step](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md#calls-to-other-services),
or call ` + "`idempotency.KeepWrites`" + ` before the refusal. A status that is not known is undecided after such a write.`,
}

func checkRefusalDropsWrites(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	const remedy = "make the write an idempotency.Step, or call idempotency.KeepWrites before the refusal"
	for _, h := range proofsOf(p).handlers {
		refusal := h.writes.Dropping // a refusing response that follows a recovery point and a write
		usesWrap := h.Deprecated     // under Wrap, a refusal commits the write
		if refusal == nil || usesWrap {
			continue
		}
		write := refusal.Write
		if isUndecided := refusal.Doubt != ""; isUndecided {
			reason := fmt.Sprintf("%s may refuse after a recovery point and the write of %s (%s), which then rolls back; %s", h.Name, write.Object(), write.Sink, refusal.Doubt)
			answer := link.Answer{Question: link.HandlerQuestion, Position: refusal.Position, Subject: h.Subject(), Reason: reason, Remedy: remedy}
			p.Answers = append(p.Answers, answer.Showing(write.Chain()))
			continue
		}
		finding := refusalDropsWrites.At(refusal.Position, "%s writes %s (%s) after a recovery point and can then refuse with %d, which rolls that write back",
			h.Name, write.Object(), write.Sink, refusal.Status)
		finding = h.About(finding, write)
		finding.Path, finding.Remedy = write.Sink, remedy
		report(finding, write.Confidence)
	}
}
