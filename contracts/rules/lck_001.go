package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

var lck001 = evctl.Rule{
	ID:       "rfc/lck-001",
	Severity: evctl.Warning,
	Aliases:  []string{"LCK-001", "LCK-002"},
	Doc: `A transaction locks rows in arbitrary order, or takes an advisory lock on a 32-bit hash.

Opposite orders deadlock, and short keys collide. Sort the rows before locking them, and use 64-bit keys.
The clause is inconclusive while lint cannot tell the transaction of an outbox insert or of a write in a handler of pavedroad.

- Clause: LCK-001, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkLck001(s *target, v *verdict.Sheet) {
	codeView{clause: "LCK-001", defect: "unordered locks or short lock keys", applies: len(s.Spec.Stores) > 0, asWarning: true,
		proofs: []string{codefacts.OutboxQuestion, codefacts.HandlerQuestion, codefacts.InboxQuestion},
		rules:  []string{"lint/unordered-row-locks", "lint/short-lock-key"}}.judge(s, v, s.Position("spec", "stores"))
}
