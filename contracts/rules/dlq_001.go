package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var dlq001 = evctl.Rule{
	ID:       "rfc/dlq-001",
	Severity: evctl.Error,
	Aliases:  []string{"DLQ-001"},
	Doc: `A poison event stops a consumer's partition, is skipped, or is overtaken by later events of its aggregate.

One event then delays all others, is lost, or is applied out of order.
Store the event as a dead letter, park the later events of its aggregate, and go on with the others, as
` + "`pavedroad/inbox`" + ` does. The rule reads the same evidence as CON-011. Declaring ` + "`onPoison`" + ` as stop, block, retry,
retry_forever or skip fails the clause without a test. Without Go code, an analyzer that declares DLQ-001 in its SARIF settles the clause.

- Clause: DLQ-001, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, evidence file
- Confidence: exact for the events that the test delivers`,
}

func checkDlq001(s *target, v *verdict.Sheet) {
	replayTests(s, v, func(i int, test proof) {
		c, at := s.Spec.Consumes[i], s.Position("spec", "consumes", i, "onPoison")
		switch {
		case slices.Contains([]string{"stop", "block", "retry", "retry_forever"}, c.OnPoison):
			v.Fail(at, "with onPoison: %s, one bad event stalls a partition of %s; want park_aggregate", c.OnPoison, c.Topic)
		case c.OnPoison == "skip":
			v.Fail(at, "with onPoison: skip, the consumer of %s loses a bad event and applies those after it; want park_aggregate", c.Topic)
		case !hasGoCode(s) && analyzerPasses(s, v, "DLQ-001"):
		case !hasGoCode(s) && !test.has(s, "DLQ-001", c.Topic):
			v.NotProven(at, "the probe sends no poison event; "+sarifStep+"DLQ-001")
		default:
			test.judge(s, v, "DLQ-001")
		}
	})
}
