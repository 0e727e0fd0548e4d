package lint

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// unfollowed returns an undecided answer for each call or channel send that may publish, and whose
// target the linker could not resolve. It skips a site that has an answer already, or whose effect is declared.
func unfollowed(p *link.Program) (out []link.Answer) {
	answered := map[evctl.Position]bool{}
	for _, a := range p.Answers {
		answered[a.Position] = true
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			name := s.Notes[note.Unfollowed] // the unresolved callee, or ""
			if name != "" && !answered[s.Pos] && !slices.ContainsFunc(s.Effects, isDeclared) {
				out = append(out, link.Answer{
					Question: link.PublishQuestion, Position: s.Pos, Subject: f.Subject(),
					Reason: fmt.Sprintf("%s in %s may publish and was not followed", name, f.Name),
					Remedy: "declare what the call does in lint.sinks or with a directive; see evctl explain lint/undecided",
				})
			}
		}
	}
	return out
}

// isDeclared reports whether a call itself certainly publishes or writes, as when a directive says so.
func isDeclared(e *link.Effect) bool {
	isDirect := e.Next == nil // otherwise the effect is inherited from a callee
	publishesOrWrites := e.Kind == catalog.Publish || e.Kind == catalog.Outbox || e.Kind == catalog.Write
	return isDirect && e.Confidence == link.High && publishesOrWrites
}
