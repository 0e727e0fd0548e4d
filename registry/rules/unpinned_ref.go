package rules

import "github.com/evctl/evctl"

// UnpinnedRef reports a reference by name to a type that has several versions.
var UnpinnedRef = evctl.Rule{
	ID:       "registry/unpinned-ref",
	Severity: evctl.Warning,
	Doc: `A new schema refers by name to a type that has several versions.

An ` + "`$id`" + ` or an Avro name means the nearest file that declares it. Of versions that are
equally near, it means the first, so that a later version of the type cannot change
a published schema. To choose a version,
write the ` + "`$ref`" + ` as a schema ref, such as ` + "`events/common.money@2`" + `. For Avro, list the
version under ` + "`references`" + ` in subject.yaml.

` + "`references`" + ` lists entries for each version of the subject, in one of two forms:

- ` + "`common.money@2`" + ` makes the Avro types of that schema available. The entry applies only to the version that lists it.
- ` + "`acme/money.proto=common.money@2`" + ` resolves the import, ` + "`$ref`" + ` or Avro name on the left to the schema on the right. The
  entry also applies to later versions.`,
}
