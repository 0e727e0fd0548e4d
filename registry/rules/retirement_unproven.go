package rules

import "github.com/evctl/evctl"

// RetirementUnproven is a retirement that rests on its author's word.
var RetirementUnproven = evctl.Rule{
	ID:       "registry/retirement-unproven",
	Severity: evctl.Warning,
	Doc: `It is not known how long events of a retired version can still be read.

evctl checks a retirement against declared consumers, topic retention, the archive and
the replay window. If one of these is not declared, only the entry's ` + "`" + `evidence` + "`" + ` supports
the retirement. Declare ` + "`" + `retention.ms` + "`" + ` in the file that ` + "`" + `org.topics` + "`" + ` names, ` + "`" + `archive` + "`" + ` and
` + "`" + `window` + "`" + ` in the file that ` + "`" + `org.replay` + "`" + ` names, and publishers and consumers in contracts.`,
}
