package rules

import "github.com/evctl/evctl"

// SubjectRemoved reports: a published subject is gone.
var SubjectRemoved = evctl.Rule{
	ID:       "registry/subject-removed",
	Severity: evctl.Error,
	Doc: `A published subject was removed.

Its events outlive the code that wrote them. Restore the files, and mark the subject
` + "`" + `deprecated` + "`" + ` in its subject.yaml, which outside the embedded registry is
` + "`" + `evctl.subjects/SUBJECT/subject.yaml` + "`" + `. A renamed subject is a new event type: keep the old
one and publish the new one beside it. If only the file's name changes, an entry under
` + "`schemas`" + ` with the new path and the old subject keeps the subject.
If the removal is intended, record it with ` + "`" + `evctl accept --reason TEXT` + "`" + `.`,
}
