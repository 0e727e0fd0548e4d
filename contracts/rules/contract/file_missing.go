package contract

import "github.com/evctl/evctl"

// FileMissing is a file that a contract names and that does not exist.
var FileMissing = evctl.Rule{
	ID:       "contract/file-missing",
	Severity: evctl.Error,
	Doc: `A contract names a file that does not exist or is outside the repository.

A contract refers to other files: the OpenAPI document, migrations, mesh configuration and SARIF evidence. If one is
missing, the rules that need it cannot run.

Correct the path. Paths are relative to the contract and must stay inside the repository.`,
}
