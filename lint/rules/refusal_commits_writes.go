package rules

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// refusalCommitsWrites reports a handler under the deprecated Wrap that writes and then refuses the request.
var refusalCommitsWrites = evctl.Rule{
	ID:       "lint/refusal-commits-writes",
	Severity: evctl.Warning,
	Doc: `A handler under the deprecated ` + "`Wrap`" + ` of pavedroad/idempotency writes, and can then refuse with a status that is stored, such as 402, 409 or 422.

Under ` + "`Wrap`" + `, a stored refusal commits the handler's writes. A handler that debits an account, finds no payee and answers
422 keeps the debit.

Replace ` + "`Wrap`" + ` with ` + "`Handle`" + `, under which a refusal rolls back. Call ` + "`idempotency.KeepWrites`" + ` before a refusal whose writes
must stay. See [Move from Wrap](https://github.com/evctl/evctl/blob/main/docs/upgrading.md#move-from-wrap).

A refusal is not reported if it tests the result of the only write, such as a failed insert or an update of no row.
In a loop, the write of an earlier item counts. A status that is not known, such as one from a map or a field, is undecided after a write.`,
}

func checkRefusalCommitsWrites(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	const remedy = `replace Wrap with Handle("operation", handler), under which a refusal rolls back`
	for _, h := range proofsOf(p).handlers {
		refusal := h.writes.Refusal // a refusing response that follows a write
		usesWrap := h.Deprecated
		if refusal == nil || !usesWrap {
			continue
		}
		write := refusal.Write
		if isUndecided := refusal.Doubt != ""; isUndecided {
			reason := fmt.Sprintf("%s may refuse after the write of %s (%s), which then commits under Wrap; %s", h.Name, write.Object(), write.Sink, refusal.Doubt)
			answer := link.Answer{Question: link.HandlerQuestion, Position: refusal.Position, Subject: h.Subject(), Reason: reason, Remedy: remedy}
			p.Answers = append(p.Answers, answer.Showing(write.Chain()))
			continue
		}
		finding := refusalCommitsWrites.At(refusal.Position, "%s writes %s (%s) and can then refuse with %d; under Wrap, the write commits",
			h.Name, write.Object(), write.Sink, refusal.Status)
		finding = h.About(finding, write)
		finding.Path, finding.Remedy = write.Sink, remedy
		report(finding, write.Confidence)
	}
}
