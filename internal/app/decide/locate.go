package decide

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
)

// about returns the schema that the findings of a verdict point into: the new one,
// unless only the old one of a pair is invalid.
func about(ctx context.Context, decider evctl.Decider, c evctl.Change, verdict evctl.Verdict) *evctl.Schema {
	if verdict != evctl.Invalid || len(c.Old) != 1 || c.Old[0].Extract == nil && c.New.Extract == nil {
		return c.New
	}
	if alone, err := decider.Decide(ctx, evctl.Change{New: c.New, Mode: c.Mode, Semantics: c.Semantics}); err == nil && alone.Verdict != evctl.Invalid {
		return c.Old[0]
	}
	return c.New
}

// locate moves the positions of findings from extracted texts to the files that people edit.
func locate(findings []evctl.Finding, history []*evctl.Schema, next *evctl.Schema) {
	for i := range findings {
		f := &findings[i]
		if f.Old != nil {
			for _, old := range slices.Backward(history) {
				if old.File == f.Old.File && (old.Version == f.Old.Version || len(history) == 1) {
					f.Old = new(*f.Old)
					f.Old.Position = old.Locate(f.Old.Position)
					break
				}
			}
		}
		if next.Extract == nil {
			continue
		}
		f.Position, f.Related = next.Locate(f.Position), slices.Clone(f.Related)
		for j, related := range f.Related {
			f.Related[j].Position = next.Locate(related.Position)
		}
		if f.Origin = f.Position.String(); f.Old != nil { // one edit of a schema that several messages use
			f.Origin += " " + f.Old.Position.String()
		}
	}
}
