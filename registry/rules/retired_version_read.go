package rules

import "github.com/evctl/evctl"

// RetiredVersionRead is a retired version that somebody declares to read.
var RetiredVersionRead = evctl.Rule{
	ID:       "registry/retired-version-read",
	Severity: evctl.Error,
	Doc: `A retired version is still listed in a consumer's contract.

Retired versions are not compared, so a later change could break this consumer
unnoticed. Wait until the named consumers have removed the version from their
contracts. If one cannot, file an exception and name it in the entry.`,
}
