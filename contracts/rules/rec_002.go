package rules

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var rec002 = evctl.Rule{
	ID:       "rfc/rec-002",
	Severity: evctl.Error,
	Aliases:  []string{"REC-002", "REC-003", "KEY-016"},
	Doc: `The table of idempotency records is not unique by exactly tenant, endpoint and key.

The unique key decides which of two concurrent requests runs. Without it both run. Without the tenant or the endpoint,
one caller gets the stored response of another. With a further column, such as the time that the table is partitioned
by, the same key can be inserted twice.

Add a primary key, unique constraint or unique index on the three columns that is neither partial nor deferrable.
Partition by a hash of the key, or not at all. If the columns have unusual names, map ` + "`tenant`, `endpoint` and `key`" + ` in
` + "`record.columns`" + `. With ` + "`mode: natural_key`" + `, write ` + "`column`" + ` as ` + "`table.column`" + `; that table must be unique by the column,
together with the tenant if it has one. With ` + "`mode: webhook`" + `, it must be unique by the column, alone or with the ` + "`sender`" + `.
A column that is GENERATED ALWAYS AS IDENTITY cannot hold an id from a request, and fails; a webhook's column with a computed default, such as a serial or a random UUID, is inconclusive.

The table of [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md) satisfies the clause.
If the code calls pavedroad.Migrate, the table is read from the library's migrations.

- Clause: REC-002, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-records))
- Inputs: contract, migrations
- Confidence: exact`,
}

func checkRec002(s *target, v *verdict.Sheet) {
	recordUses(s, v, func(r recordUse) {
		name, tenant := r.Record.Table, roleOf("tenant", r.Record.Columns)
		u := uniqueness{
			id: roleOf("key", r.Record.Columns), scope: []columnRole{tenant, roleOf("endpoint", r.Record.Columns)},
			want: "exactly tenant, endpoint and key (record.columns maps other names)",
		}
		if hasOwnColumn(r.Idempotency) {
			dot := strings.LastIndex(r.Column, ".")
			if dot >= 0 {
				name = r.Column[:dot]
			}
			column := r.Column[dot+1:]
			u = uniqueness{id: columnRole{"key", []string{column}}, want: "exactly " + column + " and the tenant, if the table has one"}
			if r.Mode == "webhook" {
				u.optional, u.want = roleOf("sender", r.Record.Columns), "exactly "+column+", or with the sender (record.columns maps other names)"
			}
		}
		t := storeTable(s, v, r.at, r.Record.Store, name)
		if t == nil {
			return
		}
		if c := tenant.in(t); r.Mode == "natural_key" && c != nil && !u.id.matches(c.Name) {
			u.scope = []columnRole{tenant}
		}
		if len(u.id.names) > 1 && u.id.in(t) == nil && len(t.Keys) > 0 { // such as a primary key that is a hash of scope and key
			v.Inconclusive(t.Position, "no column of table %s is known to hold the key; map key in record.columns", t.Name)
			return
		}
		switch c := u.id.in(t); {
		case c == nil || !hasOwnColumn(r.Idempotency):
		case c.Always:
			v.Fail(c.Position, "the database always generates column %s of table %s, so a repeat gets a new value; name the column that holds the id from the request", c.Name, t.Name)
			return
		case c.Assigned() && r.Mode == "webhook":
			v.Inconclusive(c.Position, "the database fills column %s of table %s by default, so it may not hold the id of a delivery; name the column that does, or drop the default", c.Name, t.Name)
			return
		}
		u.judge(v, t).RestsOn(verdict.Read)
	})
}
