package lintrun

import (
	"fmt"

	"github.com/evctl/evctl/internal/valueflow"
	"github.com/evctl/evctl/lint/link"
)

// unfollowed returns the calls and sends that may publish and were not resolved.
func unfollowed(p *link.Program) []Place {
	var out []Place
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if name := s.Notes[valueflow.Unfollowed]; name != "" {
				out = append(out, Place{Unfollowed, s.Pos, fmt.Sprintf("%s in %s may publish and was not followed", name, f.Name)})
			}
		}
	}
	return out
}
