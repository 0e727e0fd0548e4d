package input

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/rfc/debezium"
	"github.com/evctl/evctl/internal/rfc/mesh"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

// A Service holds what was read for one service. service.Service carries one; see
// package hidden.
type Service struct {
	Code Code

	// Schemas apply the migrations of each store, on the first call.
	Schemas map[string]func() *sqlschema.Schema

	// Connectors are those of each file, by its name in the contract; none if it cannot be read.
	Connectors map[string][]*debezium.Connector

	// Proofs are the evidence files, by their names in the contract.
	Proofs map[string]Proof

	// UnknownRetries are the retry settings that are not understood, and files without a route to the service.
	UnknownRetries []evctl.Related
	Budgets        []mesh.Budget
	Timeouts       []mesh.Timeout
}
