package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

var rly001 = evctl.Rule{
	ID:       "rfc/rly-001",
	Severity: evctl.Error,
	Aliases:  []string{"RLY-001"},
	Doc: `A relay claims outbox rows with SKIP LOCKED although the contract promises order by aggregate.

Parallel relays then publish the events of one aggregate out of order. Lock a bucket of aggregates instead.

The relay of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) satisfies the clause if the code runs it.

- Clause: RLY-001, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkRly001(s *target, v *verdict.Sheet) {
	if !slices.ContainsFunc(s.Spec.Publishes, func(p service.Publication) bool { return p.Aggregate != "" }) {
		v.NotApplicable(s.Position("spec", "publishes"), "no publication promises order by aggregate")
		return
	}
	missing := ""
	if len(libraryUses(s, codefacts.Inserts, "")) > 0 { // the library's statements are not analysed
		missing = unrecognised(s, "outbox relay", isRelay)
	}
	codeView{clause: "RLY-001", defect: "SKIP LOCKED on outbox rows", applies: hasRelay(s), missing: missing,
		rules: []string{"lint/outbox-skip-locked"}}.judge(s, v, s.Position("spec", "publishes"))
}
