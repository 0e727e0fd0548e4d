package rules

import "github.com/evctl/evctl"

// MixedFormats reports: a subject has versions in more than one schema language.
var MixedFormats = evctl.Rule{
	ID:       "registry/mixed-formats",
	Severity: evctl.Error,
	Doc: `A subject has versions in more than one schema language.

A reader of one language cannot read events of another, so the versions cannot be
compared. Publish the new language under a new subject, and keep one file for each
version.`,
}
