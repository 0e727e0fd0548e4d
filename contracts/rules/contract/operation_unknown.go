package contract

import "github.com/evctl/evctl"

// OperationUnknown is an operation that the OpenAPI document does not have.
var OperationUnknown = evctl.Rule{
	ID:       "contract/operation-unknown",
	Severity: evctl.Error,
	Doc: `A contract names an operation that is not in the OpenAPI document.

The settings under that name, such as ` + "`moneyMoving`" + ` and ` + "`calls`" + `, apply to nothing, and the intended operation is checked
without them.

The keys of ` + "`operations`" + ` are the operationIds of the OpenAPI document. When you rename an operation, rename its key too.`,
}
