package rfcinput

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/connector"
	"github.com/evctl/evctl/internal/migrations"
)

// A Service holds what was read for one service. service.Service carries one; see
// package hidden.
type Service struct {
	Code Code

	// Schemas apply the migrations of each store, on the first call.
	Schemas map[string]func() *migrations.Schema

	// Connectors are those of each file, by its name in the contract; none if it cannot be read.
	Connectors map[string][]*connector.Connector

	// UnknownRetries are the retry settings and files that could not be tied to a route.
	UnknownRetries []evctl.Related
}
