package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// ReadNotDeclared is a field that a consumer decodes and that its contract leaves out.
var ReadNotDeclared = evctl.Rule{
	ID:       "lint/read-not-declared",
	Severity: evctl.Error,
	Doc: `A consumer decodes a field that the ` + "`reads`" + ` of its contract omit.

Producers rely on that list to see whom a change breaks. A change to a field that is not listed seems to harm nobody.

Add the field to ` + "`reads`" + `, or remove it from the struct. A contract without ` + "`reads`" + ` reads all fields.
A contract that lists ` + "`events`" + ` for each of its topics must also list each decoded event type.
See [Go types](https://github.com/evctl/evctl/blob/main/docs/reference/go-types.md).

A consumer's contract is the nearest one in a folder above its code. If there is none, lint looks in the same module for a
contract whose folder has no Go code.
` + "`evctl init --contracts`" + ` fills the contract's ` + "`events`" + ` and ` + "`reads`" + ` from the decoded fields.`,
}

// checkReadNotDeclared reports nothing: lint has no contracts.
// evctl check makes the findings of this rule, from the payload types that lint records.
func checkReadNotDeclared(*link.Program, func(evctl.Finding, link.Confidence)) {}
