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
	root          lenient.Place // of the lens
	writes, reads logic.Lit
}

// pose takes over search and lens from the question before, with all that they
// have learned. Of that one only the views at its root remain good.
func (w *workshop) pose(ctx context.Context, policy evctl.Policy, writer, reader lenient.Side) containment {
	if w.search == nil {
		w.search, w.lens = search.New(ctx, w.table, 0), lenient.New(ctx, w.table, writer, reader)
	}
	w.search = w.search.Next(ctx, search.DefaultSteps)
	if policy == evctl.Strict {
		return containment{search: w.search, writes: writer.Says, reads: reader.Says}
	}
	w.lens = w.lens.Next(ctx, writer, reader)
	return containment{w.search, w.lens, w.lens.Root(), w.lens.Close(), w.lens.View(reader.Says, w.lens.Root())}
}

// written looks for any event of the writer. One that hangs on a missing schema,
// a pattern or a format counts as found: else equal ones would never cancel.
func (c containment) written() search.Answer {
	a := c.search.Find(c.writes)
	if kind := a.Doubt.Kind; a.Status == search.Unknown && (kind == search.Reference || kind == search.Pattern || kind == search.Format) {
		a.Status = search.Found
	}
	return a
}
