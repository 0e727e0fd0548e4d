package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

var con002 = evctl.Rule{
	ID:       "rfc/con-002",
	Severity: evctl.Error,
	Aliases:  []string{"CON-002", "CON-001", "CON-007", "CON-010"},
	Doc: `A consumer with side effects does not deduplicate in the transaction of its effect, or commits its offset first.

A redelivery then repeats the effect, or a crash loses it. Insert the event id into an inbox in the same transaction,
and commit the offset afterwards. A consumer has effects unless it declares sideEffecting: false.

For Go and PostgreSQL, [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) does this.
The clause is inconclusive while a write of its handler cannot be followed to the inbox's transaction.

In any language, test P-31 of the probe shows whether one transaction wrote the inbox and the effect.

- Clause: CON-002, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#consumers))
- Inputs: contract, Go code, SARIF, evidence file
- Confidence: heuristic, like the code analysis`,
}

func checkCon002(s *target, v *verdict.Sheet) {
	applies := false
	for i, c := range s.Spec.Consumes {
		if !consumerActs(s, i) {
			continue
		}
		applies = true
		v.On(c.Topic, s.MoneyMoving())
		at := s.Position("spec", "consumes", i, "dedupe")
		plain, bypassed := bypassesInbox(s, c)
		switch why := storeApart(s, c.Dedupe.Store, c.Effects); {
		case declaresNoEffects(c):
			v.NotConfigured(at, askForEffects, c.Topic)
		case c.Commit == "before_tx":
			v.Fail(s.Position("spec", "consumes", i, "commit"), "consumer of %s commits its offset before its effect; want after_tx", c.Topic)
		case why != "":
			v.Fail(at, "dedupe store %s of the consumer of %s %s", c.Dedupe.Store, c.Topic, why)
		case bypassed:
			v.Fail(plain.Position, "consumer of %s declares an inbox, but its handler uses none; give Consume the Handle method of pavedroad/inbox", c.Topic)
		case c.Dedupe.Mode == "":
			v.Fail(at, "consumer of %s declares no dedupe", c.Topic).View("rfc/con-003")
		}
	}
	var outside verdict.Sheet
	if len(s.Spec.Probe.Consumers) > 0 {
		replayTests(s, &outside, func(_ int, test proof) { test.judge(s, &outside, "CON-002") })
	}
	var undeclared codefacts.InteractionKind
	if len(s.Spec.Consumes) == 0 {
		undeclared = codefacts.Consumes
	}
	codeView{clause: "CON-002", defect: "consumer that repeats or loses an effect", applies: applies, undeclared: undeclared, outside: outside.Verdicts,
		only: func(f evctl.Finding) bool {
			return !aboutRequest(f) && (f.Rule != "lint/redis-only-idempotency-store" || cacheInConsumer(f))
		},
		proofs: []string{codefacts.InboxQuestion},
		rules:  []string{"lint/consumer-without-dedup", "lint/dedup-not-atomic", "lint/commit-before-effect", "lint/redis-only-idempotency-store"}}.judge(s, v, s.Position("spec", "consumes"))
}
