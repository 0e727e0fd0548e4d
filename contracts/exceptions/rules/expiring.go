package rules

import "github.com/evctl/evctl"

// Expiring is an approved exception in its last 14 days.
var Expiring = evctl.Rule{
	ID:       "exception/expiring",
	Severity: evctl.Warning,
	Doc: `An approved exception expires within 14 days.

On the day after the expiry date (UTC), the waived finding counts again and can block the next pull request. This rule
warns the owner in advance.

Fix the finding, or file a renewal today: a decision may take five business days.`,
}
