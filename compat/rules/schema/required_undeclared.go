package schema

import "github.com/evctl/evctl"

// RequiredUndeclared is a required name that nothing describes.
var RequiredUndeclared = evctl.Rule{
	ID:       "schema/required-undeclared",
	Severity: evctl.Warning,
	Doc: `A property is required but not declared.

Readers require the name and accept any value for it, including null. Usually the
name is misspelt in ` + "`required`" + `, or it stayed there when its declaration was removed.
Declare the property, or remove the name from ` + "`required`" + `. Do so before the version
is published: later, either fix is a breaking change.`,
}
