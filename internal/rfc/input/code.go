package input

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
)

// Code is what lint found in the Go code of one service.
type Code struct {
	Folder   string // holds the code; relative to the root
	Analysed bool
	Unread   bool // the folder is in a Go module of which no package was analysed
	// JVMOutbox is set if all Java and Kotlin code was analysed, and that of the service writes an outbox in the transaction of its state.
	JVMOutbox bool
	Findings  []evctl.Finding
	Prunes    []codefacts.Prune

	Unenforced []evctl.Position // see codefacts.Facts

	Interactions []codefacts.Interaction
	Library      []codefacts.Use
	Routes       []codefacts.Route
}
