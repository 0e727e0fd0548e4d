package contract

import "github.com/evctl/evctl"

// ConsumerMismatch is a declaration that does not fit the schemas of another repository.
var ConsumerMismatch = evctl.Rule{
	ID:       "contract/consumer-mismatch",
	Severity: evctl.Warning,
	Doc: `A consumer declares an event type, version or field that the producer does not have.

Such a declaration protects nothing: the producer can change the real field, and the consumer is not named.

Correct the entry under ` + "`consumes`" + ` in the consumer's contract. An entry that names only the topic reads all of its
events, versions and fields.

The producer gets the warning for the subjects that it checks. The consumer gets it if its configuration names the remote
registry, or lists the fleet's report or the producer's checkout under ` + "`consumers`" + `.`,
}
