package rules

import "github.com/evctl/evctl"

// Fork is the rule envelope/fork.
var Fork = evctl.Rule{
	ID:       "envelope/fork",
	Severity: evctl.Error,
	Doc: `Two dumps of a stream have different events for the same aggregate version.

The two events differ in epoch or content. This happens when both regions accept writes after a failover: both changes
were confirmed to clients, and the consumers in the two regions have different state. Keep the event with the higher
epoch, and reapply or compensate the other change with a new event. To prevent forks, fence the old writers before
starting a new epoch. If one dump has several epochs of a version, the highest is compared.`,
}
