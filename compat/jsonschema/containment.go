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
func (cache *compileCache) pose(ctx context.Context, policy evctl.Policy, writer, reader lenient.Side) containment {
	if cache.search == nil {
		cache.search, cache.lens = search.New(ctx, cache.table, 0), lenient.New(ctx, cache.table, writer, reader)
	}
	cache.search = cache.search.Next(ctx, search.DefaultSteps)
	if policy == evctl.Strict {
		return containment{search: cache.search, writes: writer.Says, reads: reader.Says}
	}
	cache.lens = cache.lens.Next(ctx, writer, reader)
	return containment{cache.search, cache.lens, cache.lens.Root(), cache.lens.Close(), cache.lens.View(reader.Says, cache.lens.Root())}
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
