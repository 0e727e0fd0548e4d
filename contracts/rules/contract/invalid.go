package contract

import "github.com/evctl/evctl"

// Invalid is a contract that cannot be read.
var Invalid = evctl.Rule{
	ID:       "contract/invalid",
	Severity: evctl.Error,
	Doc: `A contract.yaml file is not a valid service contract.

No rule can check a service whose contract is invalid, so this is an error. The other services are still checked.
Correct the contract at the reported position.

The message names the problem: an unknown key (with a suggestion), an invalid value, or an apiVersion or kind other than
` + "`evctl/v1`" + ` and ` + "`Service`" + `. Keys that begin with ` + "`x-`" + ` are ignored and free for your own use. ` + "`evctl schema contract`" + `
prints the JSON Schema for your editor.`,
}
