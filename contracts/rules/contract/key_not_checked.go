package contract

import "github.com/evctl/evctl"

// KeyNotChecked names the keys of a contract that no rule reads.
var KeyNotChecked = evctl.Rule{
	ID:       "contract/key-not-checked",
	Severity: evctl.Info,
	Doc: `A contract sets keys that no rule checks.

Such a key suggests a check that does not exist. It is still accepted, and the JSON Schema of contracts marks it as
deprecated. One note for each contract names all of them.

Remove the key. To keep it as documentation, begin its name with ` + "`x-`" + `.`,
}
