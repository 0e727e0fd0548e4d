package rules

import "github.com/evctl/evctl"

// Expired is an approved exception after its last day.
var Expired = evctl.Rule{
	ID:       "exception/expired",
	Severity: evctl.Error,
	Doc: `An approved exception has expired and waives nothing.

The findings that it waived count again. The expired exception is itself an error if it matches a finding of this run,
and under ` + "`evctl check --all`" + `. Otherwise it is a warning, so that unrelated changes can be merged.

A schema break that is merged cannot be undone. Its exception fails only ` + "`--all`" + `, until you record the break with
` + "`evctl accept --all --reason TEXT`" + `. That command refuses a break that hits a declared consumer. So first move those consumers
to the new version, and merge their contracts. Then accept the break on a new branch, and close the exception with ` + "`evctl exceptions prune`" + `.

For other findings, fix the finding and delete the entry. If you need more time, file a renewal with its own id and reason:
` + "`evctl exceptions add --renews ID`" + `. Do not change the date of the old exception.

A change that touches an unfixed finding fails, even if the change deletes the expired exception.`,
}
