package link

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file tells the reply to a request from other publishes:
//
//	conn.Publish(request.Reply, data)
//
// A subject is the name that NATS has for a topic.

const (
	natsPackage = "github.com/nats-io/nats.go"
	replyReason = "a reply through a broker may be only the answer to a request"
)

// isReply reports whether a catalogued publish always goes to the sender of a request.
func isReply(g *callGraph, s *Site) bool {
	return s.hasNote(noteReply) || isReplyAddress(g, s.Roles[addressRole(s.Func)], s.In)
}

// addressRole returns the role of the argument that holds the subject, for a function that publishes.
func addressRole(function string) catalog.Role {
	if strings.Contains(function, "PublishMsg") {
		return catalog.Message
	}
	return catalog.Topic
}

// isReplyAddress reports whether a subject, or the subject of a message, is the reply subject of a request on all paths.
func isReplyAddress(g *callGraph, v effects.Value, in *Func) bool {
	return isReplyAddressAtDepth(g, v, in, 0)
}

// isReplyAddressAtDepth is isReplyAddress for a search that has already gone up through depth callers.
func isReplyAddressAtDepth(g *callGraph, v effects.Value, in *Func, depth int) bool {
	v, in = g.inOwner(v, in)
	switch {
	case isMarked(v, note.Subject): // a message, as after msg.Subject = request.Reply
		marker := v.Parts[0]
		subjects := marker.Parts
		return every(subjects, func(subject effects.Value) bool { return isReplyAddressAtDepth(g, subject, in, depth) })
	case v.Kind == effects.Field:
		return v.Text == natsPackage+".Msg.Reply"
	case in == nil || depth == maxTraceDepth: // when in doubt, the call stays a publish
		return false
	case v.Kind == effects.Param:
		return g.everyArgument(in, v.Index, func(arg effects.Value, caller *Func) bool {
			return isReplyAddressAtDepth(g, arg, caller, depth+1)
		})
	}
	return false
}
