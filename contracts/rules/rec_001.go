package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var rec001 = evctl.Rule{
	ID:       "rfc/rec-001",
	Severity: evctl.Error,
	Aliases:  []string{"REC-001", "REC-008"},
	Doc: `The table of idempotency records lacks a fingerprint, or the columns that recover an unfinished operation.

Without a fingerprint, a key that is reused for another request gets the response of the first. Without a lease, a
version and a recovery point, a record stays in progress forever after a crash, and every retry is refused.

Give the table a ` + "`fingerprint`" + ` that is NOT NULL. If it has a lease or a recovery point, or the contract says
` + "`shape: lifecycle`" + `, also give it ` + "`locked_until`, `version` and `recovery_point`" + `. Map other names in ` + "`record.columns`" + `.
A record that is written only in the transaction of its effect needs none of these. A table with only a status can be of
either kind, so the verdict is inconclusive until the contract says ` + "`shape: single_tx` or `shape: lifecycle`" + `.
If an operation has a side effect in another service, such a table counts as a lifecycle.

The table of [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md) satisfies the clause.
If the code calls pavedroad.Migrate, the table is read from the library's migrations.

- Clause: REC-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-records))
- Inputs: contract, migrations
- Confidence: exact`,
}

func checkRec001(s *target, v *verdict.Sheet) {
	recordUses(s, v, func(r recordUse) {
		if hasOwnColumn(r.Idempotency) {
			v.NotApplicable(r.at, "a natural key needs no record")
			return
		}
		t := storeTable(s, v, r.at, r.Record.Store, r.Record.Table)
		if t == nil {
			return
		}
		roles := []string{"fingerprint"}
		has := func(name string) bool { return roleOf(name, r.Record.Columns).in(t) != nil }
		waitsForCalls := r.Record.Shape == "" && has("status") && hasOutsideEffects(s)
		if r.Record.Shape == "lifecycle" || waitsForCalls || has("locked_until") || has("recovery_point") {
			roles = append(roles, "locked_until", "version", "recovery_point")
		}
		var found, missing []string
		for _, name := range roles {
			if role := roleOf(name, r.Record.Columns); role.in(t) == nil {
				missing = append(missing, role.names[0])
			} else {
				found = append(found, role.in(t).Name)
			}
		}
		switch fingerprint := roleOf("fingerprint", r.Record.Columns).in(t); {
		case len(missing) > 0:
			v.Fail(t.Position, "table %s lacks %s; add the columns, or map other names in record.columns", t.Name, strings.Join(missing, ", "))
		case !fingerprint.NotNull:
			v.Fail(fingerprint.Position, "column %s of table %s can be null, so a request can skip the comparison; make it NOT NULL", fingerprint.Name, t.Name)
		case has("status") && !has("locked_until") && r.Record.Shape == "":
			v.Inconclusive(t.Position, "table %s has a status but no lease; set record.shape: single_tx if the key is claimed in the transaction of the effect, "+
				"or else add locked_until, version and recovery_point", t.Name).Lacking()
		default:
			v.PassRead(t.Position, "table %s has %s", t.Name, strings.Join(found, ", "))
		}
	})
}

// hasOutsideEffects reports whether an operation has an effect that no transaction can hold.
func hasOutsideEffects(s *target) bool {
	for _, o := range s.Spec.Operations {
		if o.SideEffects == "external" || slices.ContainsFunc(o.Calls, callActs) {
			return true
		}
	}
	return false
}
