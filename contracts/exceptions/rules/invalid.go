package rules

import "github.com/evctl/evctl"

// Invalid is an entry that does not say what an exception must say.
var Invalid = evctl.Rule{
	ID:       "exception/invalid",
	Severity: evctl.Error,
	Doc: `An exception or an accepted break is incomplete or inconsistent.

The entry waives nothing until it is fixed.
Add or correct the key that the message names.

An exception needs:

- a unique id of the form ` + "`EX-2026-014`" + `;
- the rules that it waives, by id (` + "`compat/field-removed`" + `) or by clause (` + "`KEY-011`" + `). Rules of the families
  ` + "`exception/`" + ` and ` + "`parse/`" + ` cannot be waived, because other checks depend on them; ` + "`exception/guard-loosened`" + ` can;
- a match: the fingerprint of one finding, or at least a subject or a service. The optional lists ` + "`breaks`" + ` and
  ` + "`values`" + ` limit it to breaks of these published versions and to these new values, and ` + "`digest`" + ` to this new content;
- a reason, an owner and the filing date;
- a decision: ` + "`pending`" + `, ` + "`approved`" + ` or ` + "`denied`" + `. A decided exception also needs the decision date and the approver,
  and an approved one needs an expiry date. The decision date must not be in the future (UTC);
- for a renewal: ` + "`renews`" + `, the id of an approved exception earlier in the file that covers all of the renewal's rules;
- if it was closed early: the date, in ` + "`closed_at`" + `.

` + "`evctl exceptions add FINGERPRINT`" + ` writes a complete entry.

An accepted break needs a reason, a date and its findings, each with its fingerprint, rule, subject, versions and digest.
If the base branch names approvers, a new one also needs an owner and a decision. ` + "`evctl accept`" + ` writes a complete file.`,
}
