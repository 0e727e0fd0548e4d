package rules

import "github.com/evctl/evctl"

// OpenStart is the rule envelope/open-start.
var OpenStart = evctl.Rule{
	ID:       "envelope/open-start",
	Severity: evctl.Warning,
	Doc: `A partition of a sink's archive does not begin at offset 0, so a first file may be lost.

Expired files, a sink that started late, and a folder that holds only part of the archive leave the same trace. Compare with the
bucket's versions or its log. If the archive must have every record, make the rule an error. If its files expire, turn the rule off.`,
}
