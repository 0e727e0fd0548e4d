package link

import (
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// sms is the effect of sending a text message to a phone. Such a message is no event.
const sms catalog.Effect = "sms"

// isSMS reports whether a message is addressed to a phone on all paths:
//
//	client.Publish(ctx, &sns.PublishInput{PhoneNumber: to})
//
// The message is a value of the function in.
func isSMS(g *callGraph, message effects.Value, in *Func) bool {
	return isSMSAtDepth(g, message, in, 0)
}

// isSMSAtDepth is isSMS for a search that has already followed depth calls.
func isSMSAtDepth(g *callGraph, message effects.Value, in *Func, depth int) bool {
	if isMarked(message, note.Phone) {
		return true
	}
	message, in = g.inOwner(message, in)
	if in == nil || depth == maxTraceDepth { // when in doubt, the call stays a publish
		return false
	}
	if message.Kind == effects.Param {
		return g.everyArgument(in, message.Index, func(arg effects.Value, caller *Func) bool {
			return isSMSAtDepth(g, arg, caller, depth+1)
		})
	}
	call := in.definingCall(message)
	return call != nil && every(call.Targets, func(t Target) bool { return returnsSMS(g, t.Func, depth+1) })
}

// returnsSMS reports whether a function returns only messages to a phone, or values without content such as nil.
func returnsSMS(g *callGraph, f *Func, depth int) bool {
	return every(f.Returns, func(result effects.Value) bool {
		isEmpty := result.Kind == effects.Unknown && len(result.Parts) == 0
		return isEmpty || isSMSAtDepth(g, result, f, depth)
	})
}
