package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

var reg003 = evctl.Rule{
	ID:       "rfc/reg-003",
	Severity: evctl.Error,
	Aliases:  []string{"REG-003", "ENV-012", "OBX-013"},
	Doc: `An event reaches the outbox without validation, or can be too large for the broker.

Such an event stalls the relay or its consumers. Validate before the insert, keep maxEventBytes below the topic's
max.message.bytes (1048588 by default), and move rows that cannot be sent to a dead-letter table.

A constraint of the outbox such as CHECK (octet_length(payload::text) <= 262144) counts as validation. Its column must be
named payload, event, envelope, body, data, message or value.

Insert of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) validates each event.

- Clause: REG-003, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, topics, migrations, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

// defaultMessageBytes is Kafka's max.message.bytes where a topic does not set it.
const defaultMessageBytes = 1048588

func checkReg003(s *target, v *verdict.Sheet) {
	var checks []*sqlschema.Bound
	for i, p := range s.Spec.Publishes {
		v.On(p.Topic, s.MoneyMoving())
		bound, at := p.MaxEventBytes, s.Position("spec", "publishes", i, "maxEventBytes")
		if check := eventBound(s, p); check != nil {
			if checks = append(checks, check); check.Max > bound {
				bound, at = check.Max, check.Position
			}
		}
		switch limit := s.run.Topics[p.Topic].MaxMessageBytes; {
		case limit.Set && bound >= limit.Value:
			v.Fail(at, "events of %s may have %d bytes, want less than the topic's max.message.bytes of %d", p.Topic, bound, limit.Value).Because(limit.Position, "the topic's limit")
		case !limit.Set && bound >= defaultMessageBytes:
			v.Fail(at, "events of %s may have %d bytes, but a broker accepts %d by default", p.Topic, bound, defaultMessageBytes)
		case slices.Contains([]string{"retry_forever", "retry", "stop", "block"}, p.Relay.OnPoison):
			v.Fail(s.Position("spec", "publishes", i, "relay", "onPoison"), "with onPoison: %s, one bad row stalls the relay of %s; want dead_letter", p.Relay.OnPoison, p.Topic)
		case bound == 0 && limit.Set && limit.Value < defaultMessageBytes:
			v.Inconclusive(at, "topic %s accepts only %d bytes, and the size of its events is not known; set maxEventBytes", p.Topic, limit.Value)
		}
	}
	if len(checks) == 0 || len(checks) < len(s.Spec.Publishes) {
		codeView{clause: "REG-003", defect: "unvalidated event", applies: len(s.Spec.Publishes) > 0, missing: unrecognised(s, "outbox insert", isOutboxInsert),
			rules: []string{"lint/event-not-validated"}}.judge(s, v, s.Position("spec", "publishes"))
	} else if len(v.Verdicts) == 0 {
		v.On("", s.MoneyMoving()).PassRead(checks[0].Position, "constraint %s limits events to %d bytes", checks[0].Name, checks[0].Max)
	}
}

// eventBound returns the tightest CHECK on the length of the events in an outbox, or nil.
func eventBound(s *target, p service.Publication) (tightest *sqlschema.Bound) {
	table := storeTable(s, &verdict.Sheet{}, evctl.Position{}, p.Store, p.Table) // without a table, the code decides
	if table == nil {
		return nil
	}
	for _, b := range table.Bounds {
		holdsEvent := slices.Contains([]string{"payload", "event", "envelope", "body", "data", "message", "value"}, b.Column)
		if holdsEvent && (tightest == nil || b.Max < tightest.Max) {
			tightest = b
		}
	}
	return tightest
}
