package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

var reg003 = evctl.Rule{
	ID:       "rfc/reg-003",
	Severity: evctl.Error,
	Aliases:  []string{"REG-003", "ENV-012", "OBX-013"},
	Doc: `An event reaches the outbox without validation, or can be too large for the broker.

Such an event stalls the relay or its consumers. Validate before the insert, keep maxEventBytes within the default
max.message.bytes of Kafka (1048588), and move rows that cannot be sent to a dead-letter table.

- Clause: REG-003, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkReg003(s *service.Service, v *verdict.Sheet) {
	const limit = 1048588
	for i, p := range s.Spec.Publishes {
		v.On(p.Topic, s.MoneyMoving())
		if p.MaxEventBytes > limit {
			v.Fail(s.Position("spec", "publishes", i, "maxEventBytes"), "events of %s may have %d bytes, but a broker accepts %d by default", p.Topic, p.MaxEventBytes, limit)
		} else if slices.Contains([]string{"retry_forever", "retry", "stop", "block"}, p.Relay.OnPoison) {
			v.Fail(s.Position("spec", "publishes", i, "relay", "onPoison"), "with onPoison: %s, one bad row stalls the relay of %s; want dead_letter", p.Relay.OnPoison, p.Topic)
		}
	}
	codeView{clause: "REG-003", defect: "unvalidated event", applies: len(s.Spec.Publishes) > 0,
		rules: []string{"lint/event-not-validated"}}.judge(s, v, s.Position("spec", "publishes"))
}
