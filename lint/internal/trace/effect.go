package trace

import "github.com/evctl/evctl/lint/link"

// A Hop is one call on the path from a function to the library call that has an effect.
type Hop struct {
	Effect *link.Effect // the effect as seen from this call
	Call   Ref          // the call; if Found is false, only its Frame is valid
	Found  bool         // the graph has the call
	Enters bool         // this call runs the next hop's function directly, and not as a callback
}

// Hops returns the calls on the path of an effect, the outermost first. There is at least one.
// A callback is not called by the site that it is passed to, so its frame stands for all of its calls.
func (t *Tracer) Hops(e *link.Effect) []Hop {
	var hops []Hop
	frame := t.Root(e.Site.In)
	for {
		node, found := frame.Calls[e.Site]
		hop := Hop{Effect: e, Call: Ref{frame, node}, Found: found}
		if isLibraryCall := e.Next == nil; isLibraryCall {
			return append(hops, hop)
		}
		callee := e.Next.Site.In
		inCallback := e.Arg >= 0
		hop.Enters = found && !inCallback
		if hop.Enters {
			frame = t.Enter(hop.Call, callee.Key)
		} else if t.Declaration(callee.Key) != frame.Declaration { // a literal of this declaration keeps the frame
			frame = t.Root(callee)
		}
		hops = append(hops, hop)
		e = e.Next
	}
}

// Sink returns the library call at the end of an effect's path, and whether the graph has that call.
func (t *Tracer) Sink(e *link.Effect) (Ref, bool) {
	hops := t.Hops(e)
	last := hops[len(hops)-1]
	return last.Call, last.Found
}
