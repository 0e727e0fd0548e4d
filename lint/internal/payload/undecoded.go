package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file records the received payloads that may reach a decoder that the analysis does not see.
// Such a payload is recorded as unknown. c.reachesDecoder holds the nodes to which a found decoder was traced back.

// collectUndecodedReads records an unknown payload for each read of a received body, such as msg.Value,
// that may reach a decoder which the analysis has not found.
func (c *collector) collectUndecodedReads() {
	for _, read := range c.nodesWithRole(gotype.Body, gotype.Payload) {
		if isWrite := read.Def().Op == lineage.Part; isWrite {
			continue
		}
		bytes := bytesOfRead(read)
		isReceived := slices.ContainsFunc(contentOrigins(c.Walk, bytes), mayBeReceived)
		if !isReceived || !c.mayReachUnknownDecoder(read, bytes) {
			continue
		}
		c.found = append(c.found, codefacts.Payload{
			Position: positionOf(read),
			Function: functionName(read.Frame.Func),
			Consumer: true,
			Message:  read.Def().Role != gotype.Payload,
			Unknown:  "the payload is passed on, and lint cannot follow it to a decoder",
		})
	}
}

// bytesOfRead returns the value of a field such as msg.Value, or the result of a method such as msg.Data().
func bytesOfRead(read trace.Ref) trace.Value {
	if read.Def().Op != lineage.Call {
		return valueOf(read)
	}
	// A call always has a Result node. The graph has that node after the nodes of the operands that the call changes.
	result := slices.Max(read.Frame.Users(read.Node))
	return valueOf(read.To(result))
}

// mayBeReceived reports whether an origin may lie outside the program: it is the body of a message,
// a parameter without a chosen caller (Open), or a value that the trace could not follow (Lost).
func mayBeReceived(origin trace.Value) bool {
	return isExistingBody(origin) || origin.Open || origin.Lost
}

// mayReachUnknownDecoder reports whether the bytes of a read may be decoded unseen. That is so if the bytes
// go to code that is not followed. It is also so if the bytes go to a decoder or have no visible use,
// and yet no recorded decoder was traced back to the read.
func (c *collector) mayReachUnknownDecoder(read trace.Ref, bytes trace.Value) bool {
	uses := c.usageOf(bytes)
	if uses.has(escaped) {
		return true
	}
	needsDecoder := uses == unused || uses.has(passedToDecoder)
	return needsDecoder && !c.reachesDecoder[keyOf(read)]
}

// collectUndecodedEnvelopes records the decoded custom envelopes whose raw payload field,
// such as a json.RawMessage, reaches no second decoder, or escapes.
func (c *collector) collectUndecodedEnvelopes() {
	for _, call := range c.nodesWithRole(gotype.Decodes) {
		envelopes := c.rawEnvelopes[keyOf(call)]
		if len(envelopes) == 0 {
			continue
		}
		if !c.reachesDecoder[keyOf(call)] || c.rawPayloadEscapes(call, envelopes[0]) {
			c.found = append(c.found, envelopes...)
		}
	}
}

// rawPayloadEscapes reports whether the payload field of a decoded envelope is passed to code that is not followed.
func (c *collector) rawPayloadEscapes(decoder trace.Ref, envelope codefacts.Payload) bool {
	field, _ := payloadField(envelope) // every envelope in rawEnvelopes has the field
	for _, user := range decoder.Frame.Users(decoder.Node) {
		target := decoder.To(user)
		if !isTargetOf(decoder, target.Def()) {
			continue
		}
		if c.usageOf(valueOf(target).Field(field.Go)).has(escaped) {
			return true
		}
	}
	return false
}
