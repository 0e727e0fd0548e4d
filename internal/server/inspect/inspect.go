// Package inspect declares what the registry server's web page needs from the compatibility
// engines and the event validator, which the server may not import. Package
// ci/registrypage implements it.
package inspect

import (
	"context"

	"github.com/evctl/evctl"
)

// A Page hands Tools from one public package to another without making them API.
type Page struct{ tools Tools }

// NewPage returns the page that uses the tools.
func NewPage(tools Tools) *Page { return &Page{tools} }

// ToolsOf returns the tools of a page.
func ToolsOf(p *Page) Tools { return p.tools }

// Tools answer the questions of the page. They are safe for concurrent use.
type Tools struct {
	Compare  func(ctx context.Context, old, new *evctl.Schema, sem evctl.Semantics) (Comparison, error)
	Validate func(ctx context.Context, event Event) (Validation, error)
}

// A Comparison lists the changes from one schema to another.
type Comparison struct {
	Backward, Forward evctl.Verdict
	Changes           []Change        // breaking changes first
	Other             []evctl.Finding // those that belong to no single change
}

// A Change is one element that was added, removed or changed.
type Change struct {
	Summary, Path string
	Verdict       evctl.Verdict
	Breaks        []evctl.Direction
	Findings      []evctl.Finding // with witnesses for the two whole schemas
}

// An Event is one record, with or without the envelope, and the schemas that it may use.
type Event struct {
	Data   []byte
	Framed bool // Data starts with a wire header
	// Schema is that of a record without envelope and wire header. It may be zero.
	Schema    evctl.SchemaRef
	Semantics evctl.Semantics
	Source    evctl.Source
	// ByID returns the versions that have the id of a wire header; none if it is unknown.
	ByID func(ctx context.Context, id uint32) ([]*evctl.Schema, error)
}

// A Validation is the result for one event.
type Validation struct {
	Valid     bool
	Unchecked bool            // the only fault is that the payload could not be checked
	Schema    evctl.SchemaRef // as far as it is known
	Findings  []evctl.Finding // with positions in Event.Data
}
