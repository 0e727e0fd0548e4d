package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// A fate is what a use does with bytes. One value may meet several.
type fate byte

const (
	decoded  fate = 1 << iota
	spent         // measured, logged, validated or published again
	answered      // written as an HTTP response
	lost          // taken where the analysis does not follow
)

// maxHandOvers bounds the calls that keep the content of some bytes.
const maxHandOvers = 100

// fate returns what becomes of bytes, or of those at a path within a value.
func (c *collector) fate(bytes trace.Value) (f fate) {
	w := c.Walk
	w.Stop = func(v trace.Value) bool {
		n := v.Def()
		return n.Op == lineage.Part && (n.Role == gotype.Body || n.Role == gotype.Payload || len(n.In) > 1)
	}
	work := []trace.Value{bytes}
	for i := 0; i < len(work); i++ {
		for _, use := range w.Uses(work[i]) {
			if kindOf(use.Ref) != gotype.Keeps || len(work) > maxHandOvers {
				f |= fateOf(use)
				continue
			}
			for _, user := range use.Frame.Users(use.Node) {
				if n := use.To(user).Def(); n.Op == lineage.Result && n.Index == 0 {
					work = append(work, whole(use.To(user)))
				}
			}
		}
	}
	return f
}

func fateOf(use trace.Use) fate {
	n := use.Def()
	switch kindOf(use.Ref) {
	case gotype.Decodes, gotype.DecodesOther:
		if len(use.Path) > 0 { // the struct that holds the bytes is filled again
			return 0
		}
		return decoded
	case gotype.Answers:
		return answered
	case gotype.Spends, gotype.Publishes, gotype.Sends, gotype.Offers, gotype.Wraps:
		return spent
	}
	if !use.Lost && (n.Op == lineage.Mix || n.Op == lineage.Element || n.Op == lineage.Part && n.Role != "") {
		return spent
	}
	return lost
}

// unread notes the payloads that code takes from a message or an envelope and that may reach no decoder that is known.
func (c *collector) unread() {
	for _, read := range c.with(gotype.Body, gotype.Payload) {
		bytes := whole(read)
		switch read.Def().Op {
		case lineage.Part:
			continue
		case lineage.Call:
			bytes = whole(read.To(slices.Max(read.Frame.Users(read.Node))))
		}
		if !slices.ContainsFunc(contents(c.Walk, bytes), func(v trace.Value) bool { return forwards(v) || v.Open || v.Lost }) { // it is made here
			continue
		}
		f := c.fate(bytes)
		if f == 0 && !c.decoded[placeOf(read)] || f&lost != 0 || f&decoded != 0 && !c.decoded[placeOf(read)] {
			c.found = append(c.found, codefacts.Payload{Position: start(read), Function: c.function(read.Frame.Func), Consumer: true,
				Message: read.Def().Role != gotype.Payload, Unknown: "the payload is passed on, and lint cannot follow it to a decoder"})
		}
	}
	for _, call := range c.with(gotype.Decodes) {
		if found := c.wrappers[placeOf(call)]; len(found) > 0 && (!c.decoded[placeOf(call)] || c.losesPayload(call, found[0])) {
			c.found = append(c.found, found...)
		}
	}
}

// losesPayload reports whether the raw payload of an own envelope that a call decodes may go where it is not followed.
func (c *collector) losesPayload(call trace.Ref, envelope codefacts.Payload) bool {
	member, _ := carrier(envelope)
	return slices.ContainsFunc(call.Frame.Users(call.Node), func(user int) bool {
		n := call.To(user).Def()
		isTarget := n.Op == lineage.After && n.Index == gotype.CallOf(call.Def()).Other
		return isTarget && c.fate(whole(call.To(user)).Field(member.Go))&lost != 0
	})
}
