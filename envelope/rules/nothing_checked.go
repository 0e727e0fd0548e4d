package rules

import "github.com/evctl/evctl"

// NothingChecked is the rule envelope/nothing-checked.
var NothingChecked = evctl.Rule{
	ID:       "envelope/nothing-checked",
	Severity: evctl.Warning,
	Doc: `An input has no events, or the run has no schemas.

An empty file often means that the export failed, and without schemas no payload is checked. Check the command that wrote
the input, or the time range of the topic. Run evctl in the directory that holds evctl.yaml or schemas/, or name it with
` + "`-C`" + `. To make such a run fail, set the rule to error.`,
}
