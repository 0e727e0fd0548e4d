package rules

import "github.com/evctl/evctl"

// UnpinnedRef reports a reference by name to a type that has several versions.
var UnpinnedRef = evctl.Rule{
	ID:       "registry/unpinned-ref",
	Severity: evctl.Warning,
	Doc: `A new schema refers by name to a type that has several versions.

An ` + "`$id`" + ` or an Avro name always means the first version that declares it, so that
a later version of the type cannot change a published schema. To choose a version,
write the ` + "`$ref`" + ` as a schema ref, such as ` + "`events/common.money@2`" + `. For Avro, list the
version under ` + "`references`" + ` in subject.yaml.`,
}
