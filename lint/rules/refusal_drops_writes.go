package rules

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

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
		switch r := h.found.Dropping; {
		case r == nil || h.Deprecated:
		case r.Doubt != "":
			p.Answers = append(p.Answers, link.Answer{Question: link.HandlerQuestion, Position: r.Position, Subject: h.Subject(), Remedy: remedy,
				Reason: fmt.Sprintf("%s may refuse after a recovery point and the write of %s (%s), which then rolls back; %s", h.Name, r.Write.Object(), r.Write.Sink, r.Doubt)}.Showing(r.Write.Chain()))
		default:
			finding := h.About(refusalDropsWrites.At(r.Position, "%s writes %s (%s) after a recovery point and can then refuse with %d, which rolls that write back",
				h.Name, r.Write.Object(), r.Write.Sink, r.Status), r.Write)
			finding.Path = r.Write.Sink
			finding.Remedy = remedy
			report(finding, r.Write.Confidence)
		}
	}
}
