package rules

import "github.com/evctl/evctl"

// RPCChanged is a method with another signature.
var RPCChanged = evctl.Rule{
	ID:       "compat/rpc-changed",
	Severity: evctl.Error,
	Doc: `The messages, streaming mode or idempotency level of a service method changed.

Clients and servers of different versions send data that the other side does not
expect. Add a method with a new name instead.`,
}
