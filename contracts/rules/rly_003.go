package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var rly003 = evctl.Rule{
	ID:       "rfc/rly-003",
	Severity: evctl.Error,
	Aliases:  []string{"RLY-003"},
	Doc: `A relay reads the outbox above the last position that it saw.

A row that commits late has a lower position and is never published. Select unsent rows instead.

The relay of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) satisfies the clause if the code runs it.

- Clause: RLY-003, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkRly003(s *target, v *verdict.Sheet) {
	codeView{clause: "RLY-003", defect: "high-water mark", applies: hasRelay(s), missing: unrecognised(s, "outbox relay", isRelay),
		rules: []string{"lint/relay-high-water-mark"}}.judge(s, v, s.Position("spec", "publishes"))
}
