package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// resumeRepeatsWrites reports a write before a recovery point that a resumed attempt repeats.
var resumeRepeatsWrites = evctl.Rule{
	ID:       "lint/resume-repeats-writes",
	Severity: evctl.Error,
	Doc: `A handler of pavedroad/idempotency writes before a recovery point, and a resumed attempt does not skip the write.

Every attempt enters the handler at the top. When the call after a ` + "`Checkpoint`" + ` fails, the retry makes the write again.
The library refuses to commit it twice, so the operation cannot finish. No test shows this while the callee answers.

Make the write a [named step](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md#calls-to-other-services).
The rule trusts a write that depends on the result of ` + "`RecoveryPoint`" + `, and a handler that decodes its saved state.`,
}

func checkResumeRepeatsWrites(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, h := range proofsOf(p).handlers {
		r := h.writes.Repeat // a write before a recovery point that a resumed attempt makes again
		if r == nil {
			continue
		}
		finding := h.About(resumeRepeatsWrites.At(r.Position, "%s writes %s (%s) before a recovery point, and a resumed attempt does not skip that write",
			h.Name, r.Write.Object(), r.Write.Sink), r.Write)
		finding.Path = r.Write.Sink
		finding.Remedy = "make the write an idempotency.Step, which commits once"
		report(finding, r.Write.Confidence)
	}
}
