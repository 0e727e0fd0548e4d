package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// refusalCommitsWrites is a handler under the deprecated Wrap that writes and then refuses.
var refusalCommitsWrites = evctl.Rule{
	ID:       "lint/refusal-commits-writes",
	Severity: evctl.Warning,
	Doc: `A handler under the deprecated ` + "`Wrap`" + ` of pavedroad/idempotency writes, and can then refuse with a status that is stored, such as 402, 409 or 422.

Under ` + "`Wrap`" + `, a stored refusal commits the handler's writes. A handler that debits an account, finds no payee and answers
422 keeps the debit.

Replace ` + "`Wrap`" + ` with ` + "`Handle`" + `, under which a refusal rolls back. Call ` + "`idempotency.KeepWrites`" + ` before a refusal whose writes
must stay. See [Move from Wrap](https://github.com/evctl/evctl/blob/main/docs/guides/idempotency.md#move-from-wrap).

A refusal is not reported if it tests the result of the only write, such as a failed insert or an update of no row.`,
}

func checkRefusalCommitsWrites(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, h := range proofsOf(p).handlers {
		if r := h.found.Refusal; r != nil && h.Deprecated {
			finding := h.About(refusalCommitsWrites.At(r.Position, "%s writes %s (%s) and can then refuse with %d; under Wrap, the write commits",
				h.Name, r.Write.Object(), r.Write.Path(), r.Status), r.Write)
			finding.Path = r.Write.Sink
			finding.Remedy = `replace Wrap with Handle("operation", handler), under which a refusal rolls back (docs/guides/idempotency.md#move-from-wrap)`
			report(finding, r.Write.Confidence)
		}
	}
}
