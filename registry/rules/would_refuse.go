package rules

import "github.com/evctl/evctl"

// WouldRefuse reports: the remote registry refuses a version that passes here.
var WouldRefuse = evctl.Rule{
	ID:       "registry/would-refuse",
	Severity: evctl.Error,
	Doc: `The remote registry refuses a version that passes here.

Registering the version would fail after the merge. A registry usually checks as the
strict policy does, and refuses some compatible changes. The finding quotes its reason
and, where there is one, shows an event that breaks a reader that rejects unknown fields.
Change the schema until the registry accepts it, or ask the registry's owner to change the subject's compatibility mode.

Some versions fit no registry: files that refer to each other, references and JSON Schema
drafts after 7 in AWS Glue, and a reference to a version that the registry has passed over. A version that follows or refers
to such a version cannot be registered either. Nor can a subject whose remote name is
that of a subject with other versions, or one that the registry cannot take.

The registry cannot be asked about a version whose references it does not have yet. AWS Glue
cannot be asked at all. There, a text that Glue keeps with the status FAILURE is an error,
and a new version that fails the strict policy is a warning.`,
}
