package payload

import (
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file follows bytes forward to their uses.

// A usage is a set of the ways in which bytes are used.
type usage byte

const unused usage = 0

const (
	passedToDecoder usage = 1 << iota
	usedUndecoded         // measured, logged, validated or published again
	sentAsResponse        // written as an HTTP response
	escaped               // passed to code that the analysis does not follow
)

func (u usage) has(way usage) bool { return u&way != 0 }

// maxForwardCopies bounds the copies of some bytes that are followed forward.
const maxForwardCopies = 100

// usageOf returns all ways in which bytes and their copies are used.
func (c *collector) usageOf(bytes trace.Value) (all usage) {
	w := c.Walk
	w.Stop = isStoredAsBodyOrEntry
	work := []trace.Value{bytes}
	for i := 0; i < len(work); i++ {
		for _, use := range w.Uses(work[i]) {
			isCopy := kindOf(use.Ref) == gotype.Keeps // such as bytes.NewReader(data)
			if isCopy && len(work) <= maxForwardCopies {
				work = append(work, firstResults(use.Ref)...)
			} else {
				all |= classify(use)
			}
		}
	}
	return all
}

// isStoredAsBodyOrEntry reports whether a value becomes the body of a message, or a map entry with a computed key.
func isStoredAsBodyOrEntry(v trace.Value) bool {
	n := v.Def()
	if n.Op != lineage.Part {
		return false
	}
	return isBodyRole(n.Role) || hasComputedKey(n)
}

func firstResults(call trace.Ref) (results []trace.Value) {
	for _, user := range call.Frame.Users(call.Node) {
		if result := call.To(user); isFirstResult(result.Def()) {
			results = append(results, valueOf(result))
		}
	}
	return results
}

// classify returns the way in which one node uses bytes. An unrecognised use counts as an escape.
func classify(use trace.Use) usage {
	switch kindOf(use.Ref) {
	case gotype.Decodes, gotype.DecodesOther:
		if !isWhole(use.Value) { // the operand is a struct around the bytes, which the decoder overwrites
			return unused
		}
		return passedToDecoder
	case gotype.Answers: // w.Write(data) on an http.ResponseWriter
		return sentAsResponse
	case gotype.Spends: // log.Print(data)
		return usedUndecoded
	case gotype.Publishes, gotype.Sends, gotype.Offers, gotype.Wraps: // the bytes are published, or put into a new message
		return usedUndecoded
	}
	if use.Lost { // the trace has hit a limit or an unknown function
		return escaped
	}
	n := use.Def()
	isComputation := n.Op == lineage.Mix || n.Op == lineage.Element // len(data), data[0]
	fillsMessage := n.Op == lineage.Part && n.Role != ""            // kafka.Message{Value: data}
	if isComputation || fillsMessage {
		return usedUndecoded
	}
	return escaped
}
