package rules

import "github.com/evctl/evctl"

// ProbableRename is a name that vanishes while an equal one appears.
var ProbableRename = evctl.Rule{
	ID:       "compat/probable-rename",
	Severity: evctl.Error,
	Doc: `A field was removed and an identical one was added beside it, which is probably a rename.

If both fields are optional, each version reads the other's events without an error,
but the value is lost. New readers do not find the new name in old events, and old
readers do not find the old name in new events. Keep the name, or add the new field
and write both until every consumer has upgraded. In Avro, an alias lets new readers
find the old name.

Text and Markdown reports count the findings of one rename as one problem. If the two fields
share only their type, the finding is the warning ` + "`compat/ignored-change`" + `.`,
}
