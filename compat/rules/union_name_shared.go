package rules

import "github.com/evctl/evctl"

// UnionNameShared is an optional property that one branch of a union gets or
// loses while another branch has it.
var UnionNameShared = evctl.Rule{
	ID:       "compat/union-name-shared",
	Severity: evctl.Error,
	Doc: `An optional property was added to or removed from a union branch, and another branch declares the same name.

Adding or removing an optional property is safe if the other version does not know
its name: producers do not write it, and consumers drop it. In a ` + "`oneOf`" + ` or ` + "`anyOf`" + `,
a name that one branch declares is known in all branches, unless a property with a
different constant in each tells them apart. An open branch that does not declare
the name allows any value for it, and a closed branch allows none. The change
therefore narrows or widens what the branch already allowed. Use a name that no branch declares, and declare it outside the union. Inside a
branch, even a new name can change which events match exactly one branch.

A constant tells branches apart only in events that have it. If the branches have
one that is optional, require it.

## Tags

A *tag* is a property whose ` + "`const`" + ` or ` + "`enum`" + ` selects a branch, or a property that an ` + "`if`" + ` tests. An event
without the tag may carry properties from any branch that it matches.

- A tag must be a direct member of its object. For example, the nested property ` + "`header.type`" + ` cannot select the schema of ` + "`data`" + `.
- An object has at most two tags. The first may have 500 values, and the second 16.`,
}
