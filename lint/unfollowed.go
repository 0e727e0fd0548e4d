package lint

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// unfollowed returns the calls and sends that may publish and were not resolved.
func unfollowed(p *link.Program) []Place {
	var out []Place
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if name := s.Notes[note.Unfollowed]; name != "" && !slices.ContainsFunc(s.Effects, isDeclared) {
				out = append(out, Place{Unfollowed, s.Pos, fmt.Sprintf("%s in %s may publish and was not followed", name, f.Name)})
			}
		}
	}
	return out
}

// isDeclared reports whether the effect of a call itself is certain, as after a directive.
func isDeclared(e *link.Effect) bool {
	return e.Next == nil && e.Confidence == link.High && (e.Kind == catalog.Publish || e.Kind == catalog.Outbox || e.Kind == catalog.Write)
}
