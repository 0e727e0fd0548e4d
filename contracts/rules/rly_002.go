package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

var rly002 = evctl.Rule{
	ID:       "rfc/rly-002",
	Severity: evctl.Error,
	Aliases:  []string{"RLY-002", "OBX-011", "RLY-004"},
	Doc: `A relay marks rows that the broker has not acknowledged, or nothing removes rows from the outbox.

The first loses events, and the second fills the disk. Delete rows after the broker acknowledges them.

The relay of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) satisfies the clause if the code runs it.

- Clause: RLY-002, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkRly002(s *target, v *verdict.Sheet) {
	relays, pruners := libraryUses(s, codefacts.Constructs, "relay"), libraryUses(s, codefacts.Constructs, "pruner")
	v.On("", s.MoneyMoving())
	failIdle(v, relays, "no event leaves the outbox")
	failIdle(v, pruners, "the outbox is never emptied")
	if len(pruners) > 0 && pruners[0].Runs && hasRelay(s) && !slices.ContainsFunc(s.Spec.Publishes, func(p service.Publication) bool { return p.Via == "cdc" }) {
		v.Fail(pruners[0].Position, "a pruner deletes rows that the relay has not published; use it with change data capture only")
	}
	codeView{clause: "RLY-002", defect: "unsent or undeleted outbox rows", applies: hasRelay(s), missing: unrecognised(s, "outbox relay", isRelay),
		rules: []string{"lint/relay-marks-unsent", "lint/outbox-never-emptied"}}.judge(s, v, s.Position("spec", "publishes"))
}
