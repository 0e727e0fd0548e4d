package rules

import "github.com/evctl/evctl"

// BundleStale is the rule envelope/bundle-stale.
var BundleStale = evctl.Rule{
	ID:       "envelope/bundle-stale",
	Severity: evctl.Error,
	Doc: `A committed bundle does not hold the repository's current schemas.

A producer that embeds the bundle would refuse the events of a new version. Run the command that the finding shows, and commit
the file. On a branch, that command numbers the versions as a merge or a squash will. The finding is a warning if a rebase merge
would give other numbers.

Only schemas and a change's edits of event-types and match-event-types are compared,
so neither a registry's new ids nor an upgrade of evctl makes a bundle stale. The hook does not look at
bundles. If a bundle is old on purpose, or comes from another repository with the same subjects, list the file under exclude.`,
}
