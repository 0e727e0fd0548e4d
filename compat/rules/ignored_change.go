package rules

import "github.com/evctl/evctl"

// IgnoredChange is a change that the comparison ignores, but readers may not.
var IgnoredChange = evctl.Rule{
	ID:       "compat/ignored-change",
	Severity: evctl.Warning,
	Doc: `The change does not affect the verdict, but readers may depend on what changed.

Code generators turn ` + "`format` and `nullable`" + ` into types. A consumer that runs protovalidate
or protoc-gen-validate rejects the events that break its rules, also those of a field
that the events lack because it was added or removed. An optional field that
vanishes while another of a similar type appears beside it may be a rename. One whose name
appears in another object may have moved there. Both lose the value. Drafts before
2019-09 ignore the keywords beside ` + "`$ref`" + `, but many tools apply them.
A definition that the top level does not lead to may be the schema of an event.

Check the readers, or undo the change. Only the newest published version is looked at,
so later changes do not repeat the warning.

` + "`evctl diff`" + ` lists each of these changes, and marks a keyword, rule or definition as
ignored.`,
}
