package payload

import (
	"cmp"
	"iter"
	"slices"

	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// decoders notes the types that payloads and messages are decoded into.
func (c *collector) decoders() {
	for _, call := range c.with(gotype.Decodes, gotype.DecodesOther) {
		c.search(func(q query) trace.Value {
			all := contents(q.walk, data(call))
			if i := slices.IndexFunc(all, forwards); i >= 0 {
				for _, bytes := range all {
					c.decoded[readOf(bytes)] = true
				}
				all = all[i : i+1]
			}
			bytes := only(all)
			if bytes.Last().Role == gotype.Payload {
				return q.consumed(call, bytes)
			}
			return q.received(call, bytes)
		})
	}
}

// readOf returns the field or the call by which code takes bytes from a message or an envelope.
func readOf(bytes trace.Value) place { return placeOf(cmp.Or(bytes.Last().At, bytes.Maker())) }

// guards yields the Guard nodes that hold at a call and at its callers, the innermost first.
func (q query) guards(call trace.Ref) iter.Seq[trace.Ref] {
	return func(yield func(trace.Ref) bool) {
		calls := []trace.Ref{call}
		for _, caller := range q.walk.Context.Chain() {
			calls = append(calls, cmp.Or(caller.Call, caller.Taker))
		}
		for _, at := range calls {
			for at.Def().Guard != 0 {
				if at = at.To(at.Def().Guard); !yield(at) {
					return
				}
			}
		}
	}
}

// taker returns the call of a kind that is given the function whose parameter some bytes come from.
func (q query) taker(bytes trace.Value, kind string) (call trace.Ref, ok bool) {
	if bytes.Def().Op != lineage.Param {
		return call, false
	}
	caller := q.walk.Caller(bytes.Frame, bytes.Def().Text)
	if caller == nil {
		return call, false
	}
	return caller.Taker, kindOf(caller.Taker) == kind
}

// consumed notes what a decoder fills from the payload of evctl's envelope, unless a further caller must tell.
func (q query) consumed(call trace.Ref, bytes trace.Value) (waits trace.Value) {
	found, target := q.typed(other(call), true)
	narrow := func(events []string) {
		if found.Events != nil {
			events = slices.DeleteFunc(events, func(e string) bool { return !slices.Contains(found.Events, e) })
		}
		found.Events = events
	}
	eventType := roleOf(trace.Value{Ref: bytes.Ref, Path: bytes.Path[:len(bytes.Path)-1]}, gotype.EventType)
	for guard := range q.guards(call) {
		if q.content(whole(guard.To(guard.Def().With[0]))).Same(eventType) {
			narrow(guard.Def().Values())
		}
	}
	if inbox, ok := q.taker(bytes, gotype.Inbox); ok {
		var events []string
		if events, waits = q.constants(other(inbox).Field("Types")); events != nil {
			narrow(events)
		}
	}
	switch {
	case target.Open || waits.Open:
		return firstOpen(target, waits)
	case found.Events == nil && bytes.Open:
		return bytes
	case kindOf(call) == gotype.DecodesOther:
		found.Unknown = "the payload is not decoded by encoding/json"
	case found.Events == nil:
		found.Unknown = "no comparison, switch or list of types tells which event is decoded"
	case len(found.Events) == 0: // no event reaches the call
		return waits
	}
	q.found = append(q.found, q.placed(found, call, isPassed(target, call))...)
	return waits
}

// isPassed reports whether a caller gives the type that a decoder fills.
func isPassed(target trace.Value, call trace.Ref) bool {
	return cmp.Or(target.Type, target.Ref).Frame != call.Frame
}

// constants returns the items of a list if all are constant.
func (q query) constants(list trace.Value) (texts []string, waits trace.Value) {
	for _, item := range contents(q.walk, list.Elements()) {
		if !item.Is(lineage.Const) {
			return nil, item
		}
		texts = append(texts, item.Def().Text)
	}
	return texts, waits
}

// received notes what a decoder fills from a message, or from the payload in a team's own envelope,
// unless a further caller must tell.
func (q query) received(call trace.Ref, bytes trace.Value) (waits trace.Value) {
	source, first := bytes, call
	nested := bytes.Def().Op == lineage.After && len(bytes.Path) > 0 && !forwards(bytes) && isDecoder(bytes.Maker())
	if nested {
		first = bytes.Maker()
		source = q.content(data(first))
	}
	if source.Open {
		return source
	}
	found, outer := q.typed(other(first), true)
	found.Message = true
	_, delivered := q.taker(source, gotype.Subscribes)
	isMessage := source.Last().Role == gotype.Body || kindOf(source.Maker()) == gotype.Body || delivered && len(source.Path) == 0
	if !isMessage && !isOwnEnvelope(found) || outer.Type.Def().Key == gotype.Envelope {
		return waits
	}
	in, target := q.typed(other(call), true)
	if waits = firstOpen(target, outer); waits.Open {
		return waits
	}
	if found.Names, waits = q.names(call); waits.Open {
		return waits
	}
	if found.Unknown == "" {
		shape, _ := found.Resolve(found.Shape)
		f, wraps := carrier(found)
		if _, tells := typeMember(found); tells && !wraps && len(shape.Fields) == 1 { // only looks at the type
			return waits
		}
		if wraps {
			found.Member, found.Inner = f.Name, inner(found, f)
		}
		switch {
		case nested && (!wraps || len(bytes.Path) > 1 || bytes.Last().Name != f.Go):
			return waits
		case nested:
			found.Inner, q.decoded[placeOf(first)] = &in, true
		case wraps && found.Inner.Unknown != "" && kindOf(call) == gotype.Decodes:
			q.wrappers[placeOf(call)] = append(q.wrappers[placeOf(call)], q.placed(found, call, isPassed(target, call))...)
			return waits
		}
	}
	if topic := q.topicOf(source); topic != "" && found.Inner == nil {
		found.Names = append(found.Names, []string{topic})
	}
	if kindOf(call) == gotype.DecodesOther {
		found.Unknown = "the message is not decoded by encoding/json"
	}
	q.found = append(q.found, q.placed(found, call, isPassed(target, call))...)
	return waits
}

func isDecoder(call trace.Ref) bool {
	return kindOf(call) == gotype.Decodes || kindOf(call) == gotype.DecodesOther
}

// names returns the constants of the comparisons around a decoder, and the topic that its handler is subscribed to.
func (q query) names(call trace.Ref) (names [][]string, waits trace.Value) {
	for guard := range q.guards(call) {
		names = append(names, guard.Def().Values())
	}
	for _, caller := range q.walk.Context.Chain() {
		if role := gotype.CallOf(caller.Taker.Def()); role.Kind == gotype.Subscribes && role.Other > 0 {
			var topic string
			if topic, waits = q.topic(other(caller.Taker)); topic != "" {
				names = append(names, []string{topic})
			}
		}
	}
	return names, waits
}

// topicOf returns the constant topic in the configuration of the reader that returned a message, or "".
func (q query) topicOf(message trace.Value) string {
	for range maxCopies {
		call := message.Maker()
		if call.Frame == nil {
			break
		}
		for i := range call.Def().In[1:] {
			if topic := q.stored(whole(call.In(i + 1)).Field("Topic")); topic != "" {
				return topic
			}
		}
		message = only(origins(q.everywhere(), whole(call.In(0))))
	}
	return ""
}
