package lint

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// unfollowed returns an undecided answer for each call or send that may publish,
// was not resolved and has no answer.
func unfollowed(p *link.Program) (out []link.Answer) {
	answered := map[evctl.Position]bool{}
	for _, a := range p.Answers {
		answered[a.Position] = true
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if name := s.Notes[note.Unfollowed]; name != "" && !answered[s.Pos] && !slices.ContainsFunc(s.Effects, isDeclared) {
				out = append(out, link.Answer{
					Question: link.PublishQuestion, Position: s.Pos, Subject: f.Subject(),
					Reason: fmt.Sprintf("%s in %s may publish and was not followed", name, f.Name),
					Remedy: "declare what the call does in lint.sinks or with a directive (docs/reference/sinks.md)",
				})
			}
		}
	}
	return out
}

// isDeclared reports whether the effect of a call itself is certain, as after a directive.
func isDeclared(e *link.Effect) bool {
	return e.Next == nil && e.Confidence == link.High && (e.Kind == catalog.Publish || e.Kind == catalog.Outbox || e.Kind == catalog.Write)
}
