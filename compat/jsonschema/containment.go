package jsonschema

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/search"
)

// A containment asks whether a reader accepts all that a writer may write.
type containment struct {
	search        *search.Search
	lens          *lenient.Lens // nil under the strict policy
	writes, reads logic.Lit
}

func (w *workshop) pose(ctx context.Context, dir evctl.Direction, policy evctl.Policy, writer, reader lenient.Side) containment {
	c := containment{search: w.newSearch(ctx, dir), writes: writer.Says, reads: reader.Says}
	if policy != evctl.Strict {
		c.lens = w.newLens(ctx, dir, writer, reader)
		c.writes, c.reads = c.lens.Close(), c.lens.View(c.reads, c.lens.Root())
	}
	return c
}
