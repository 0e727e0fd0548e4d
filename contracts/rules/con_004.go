package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var con004 = evctl.Rule{
	ID:       "rfc/con-004",
	Severity: evctl.Error,
	Aliases:  []string{"CON-004", "CON-005"},
	Doc: `A consumer's inbox table does not exist, or is not unique by event id.

The inbox recognises a redelivered event only if its second insert conflicts. A key of topic, partition and offset
misses an event that was published twice. A key that includes the time of arrival, as partitioning by time requires,
misses every duplicate.

Make the event id NOT NULL and unique, alone or with the consumer's name. If the column is not called ` + "`event_id`" + ` or
` + "`message_id`" + `, name it in ` + "`dedupe.column`" + `.

The table of [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) satisfies the clause.
If the code calls pavedroad.Migrate, the table is read from the library's migrations.

- Clause: CON-004, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#consumers))
- Inputs: contract, migrations
- Confidence: exact`,
}

func checkCon004(s *target, v *verdict.Sheet) {
	for i, c := range s.Spec.Consumes {
		store := c.Dedupe.Store
		for d := &c.Dedupe; d != nil; d = d.Also {
			if d.Store != "" {
				store = d.Store
			}
			if d.Mode != "inbox" {
				continue
			}
			v.On(c.Topic, s.MoneyMoving())
			t := storeTable(s, v, s.Position("spec", "consumes", i, "dedupe"), store, d.Table)
			if t == nil {
				continue
			}
			id := roleOf("event_id", map[string]string{"event_id": d.Column})
			if d.Column == "" && id.in(t) == nil {
				v.Inconclusive(t.Position, "table %s has no column event_id or message_id; name the event id in dedupe.column", t.Name).Lacking()
			} else if column := id.in(t); column != nil && !column.NotNull {
				v.Fail(column.Position, "column %s of table %s can be null; make it NOT NULL and unique", column.Name, t.Name)
			} else {
				u := uniqueness{id: id, optional: roleOf("consumer", nil), want: "the event id, alone or with the consumer"}
				u.judge(v, t).RestsOn(verdict.Read)
			}
		}
	}
	if len(v.Verdicts) == 0 {
		v.NotApplicable(s.Position("spec", "consumes"), "no consumer uses an inbox")
	}
}
