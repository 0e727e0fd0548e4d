package rules

import "github.com/evctl/evctl"

// SubjectClaimedTwice reports: two files stand for the same version of a subject.
var SubjectClaimedTwice = evctl.Rule{
	ID:       "registry/subject-claimed-twice",
	Severity: evctl.Error,
	Doc: `Two files map to the same version of one subject, or to one event type.

Unrelated files are still checked. A file that was published under the name keeps it, and
each other file gets a name that includes its folder, which no contract or registry knows.
Without git's history, as in embedded files, only evctl.lock tells which file came first.
Give the files distinct subjects in evctl.yaml:
` + "`" + `{subject...}` + "`" + ` in a path includes the folders. This is a warning if one path matches both
files, and an error otherwise.

The rule also warns if a move or a namesake renames a subject. A rename is an error if the subject
loses its mode, its subject.yaml, a declared consumer or its name in the remote registry.
With coverage: full, subjects keep their names beside namesakes,
and a fixed subject or a folder of numbered files that takes a published name is an error.

A new subject that takes an event type from a published subject, as order-paid does beside
OrderPaid, is an error too. Rename the new subject, or add the setting that the finding shows.`,
}
