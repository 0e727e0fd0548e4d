package rules

import "github.com/evctl/evctl"

// FormatChanged is a version in another schema language than the ones before.
var FormatChanged = evctl.Rule{
	ID:       "compat/format-changed",
	Severity: evctl.Error,
	Doc: `A version uses a different schema language than the published versions.

JSON, Avro and Protobuf encode events differently, so a consumer of one format
cannot read another, even if the fields are the same.

Publish the event under a new subject in the new language, produce both until every
consumer has upgraded, and then retire the old subject.`,
}
