package link

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file tells the reply to a request from other publishes.

const (
	natsPackage = "github.com/nats-io/nats.go"
	mayBeAnswer = "a reply through a broker may be only the answer to a request"
)

// replies reports whether a publish goes to the sender of a request, as far as a function shows.
// The function role returns the arguments of the publish in the words of that function.
func (p *Program) replies(callee string, in *Func, role func(catalog.Role) effects.Value) bool {
	if strings.Contains(callee, "PublishMsg") {
		return p.isReplyAddress(role(catalog.Message), in, 0)
	}
	return p.isReplyAddress(role(catalog.Topic), in, 0)
}

// isReplyAddress reports whether a subject, or the subject of a message, is always the one on which a requester waits.
func (p *Program) isReplyAddress(v effects.Value, in *Func, depth int) bool {
	if v.Of != "" {
		in = p.enclosing(v.Of, in)
	}
	switch {
	case len(v.Parts) > 0 && v.Parts[0].Text == note.Subject:
		return every(v.Parts[0].Parts, func(subject effects.Value) bool { return p.isReplyAddress(subject, in, depth) })
	case v.Kind == effects.Field:
		return v.Text == natsPackage+".Msg.Reply"
	case in == nil || depth == maxLookups:
		return false
	case v.Kind == effects.Param:
		return every(p.origins.callers[in], func(s *Site) bool { return v.Index < len(s.Args) && p.isReplyAddress(s.Args[v.Index], s.In, depth+1) })
	}
	return false
}
