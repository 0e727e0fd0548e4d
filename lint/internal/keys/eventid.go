package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file judges the ids of a [Message].

// A Repeat is the reason why a site may publish one event again. Its text names the code in a finding.
type Repeat string

// The repeats.
const (
	Once        Repeat = ""
	InRelay     Repeat = "a relay"
	InConsumer  Repeat = "a message handler"
	InRetry     Repeat = "a retry"
	InRetryLoop Repeat = "a retry loop"
)

func (r Repeat) retries() bool { return r == InRetry || r == InRetryLoop }

// A FreshID is an id that each attempt generates anew.
type FreshID struct {
	Origin
	Call trace.Ref  // the generator, which several messages may share
	Name string     // the field or header
	Site *link.Site // the publishing call of the innermost function that both obtains and sends the id
}

// FreshIDs returns the ids that are generated within an attempt on every path. A fallback for a missing id is left out.
func (m *Message) FreshIDs(repeat Repeat) (fresh []FreshID) {
	for _, id := range m.ids {
		if id.ambiguous && repeat != InRelay { // only a relay is known to create no entities
			continue
		}
		found := m.q.values.Of(id.value).atLeast(hidden)
		if len(found) == 0 && id.filledBy.Frame != nil && !repeat.retries() { // a retry may reuse the filled envelope
			found = generatedBy(id.filledBy)
		}
		if repeat != InRelay { // an id that is stored first belongs to its row
			for _, h := range m.path {
				found = m.q.newQuery().atCall(h.call, found)
			}
		}
		if !found.isAlways(Fresh) || m.hasKeyInPlaceOf(id) {
			continue
		}
		for _, o := range found {
			if s := m.senderOf(o.generator, repeat); s != nil {
				fresh = append(fresh, FreshID{o, o.generator, id.name, s})
			}
		}
	}
	return fresh
}

// hasKeyInPlaceOf reports whether consumers can recognise a repeat by an IdempotencyKey field that is neither fresh
// nor constant. The field does not replace an id whose own name promises that, such as event_id or Nats-Msg-Id.
func (m *Message) hasKeyInPlaceOf(id messageID) bool {
	return !catalog.IsEventID(id.name) && !catalog.IsKeyName(id.name) && slices.ContainsFunc(m.ids, func(key messageID) bool {
		found := m.q.values.Of(key.value)
		return catalog.IsKeyField(key.name) && !found.atMostConstant() && !found.has(Fresh)
	})
}

// senderOf returns the Site of a [FreshID], or nil if the generator runs before the attempt.
func (m *Message) senderOf(generator trace.Ref, repeat Repeat) (sender *link.Site) {
	first := m.path[0]
	start := 0 // the first node of the attempt
	for _, n := range first.call.Frame.Graph {
		if n.Op == lineage.Func && n.Text == first.site.In.Key && first.site.In.Outer != "" {
			start = n.With[0]
		}
	}
	if repeat == InRetryLoop {
		start = slices.Max(append(first.call.Frame.Graph.Loops(first.call.Node), start))
	}
	for _, h := range m.path {
		node, f := generator.Within(h.call.Frame), h.site.In
		if node != 0 && h.call.Frame == first.call.Frame && node < start {
			return nil
		}
		if node != 0 && !f.Dependency && !f.Generated && !f.Library {
			sender = h.site
		}
	}
	return sender
}

// ConstantIDs returns each id that different events share, as its name and its text.
func (m *Message) ConstantIDs() (constant [][2]string) {
	for _, id := range m.ids {
		if id.ambiguous {
			continue
		}
		found := m.q.values.Of(id.value)
		// A constant beside other origins is a fallback, unless one of several callers passes it.
		if found.isAlways(Constant) || slices.ContainsFunc(found.ofKind(Constant), func(o Origin) bool { return o.Passed }) {
			if text := m.literal(id.value, 0); text != "" {
				constant = append(constant, [2]string{id.name, text})
			} else if found.isAlways(Constant) && m.isLocalText(id.value) {
				constant = append(constant, [2]string{id.name, found[0].Text})
			}
		}
	}
	return constant
}

// literal returns a string constant that a value may be, also through a conversion such as aws.String, or "".
func (m *Message) literal(v trace.Value, calls int) (text string) {
	for _, o := range m.q.Origins(v) {
		switch call := o.Maker(); {
		case o.Is(lineage.Const) && o.Def().Quantity == lineage.NoQuantity:
			text = max(text, o.Def().Text)
		case o.Is(lineage.Result) && m.q.isPure(call) && argumentCount(call.Def()) == 1 && calls < maxNameCalls:
			text = max(text, m.literal(whole(firstArgument(call)), calls+1))
		}
	}
	return text
}

// isLocalText reports whether a value is computed without numbers, which may count, and without a function's inputs.
func (m *Message) isLocalText(v trace.Value) bool {
	return !slices.ContainsFunc(m.q.Origins(v), func(o trace.Value) bool {
		return o.DependsOn(func(r trace.Ref) bool {
			n := r.Def()
			return n.Quantity != lineage.NoQuantity || n.Op == lineage.Param || n.Op == lineage.Field || n.Op == lineage.Element
		})
	})
}

// ForwardsWithoutID reports whether the whole message is visible, and adds no id to a stored payload.
func (m *Message) ForwardsWithoutID() bool { return m.storedBody && m.lacksID() }

func (m *Message) lacksID() bool { return len(m.ids) == 0 && !m.mayHaveID }

// StoresWithoutID reports whether the payload of an insert into an outbox is visible, and holds no id.
func (t *Tracer) StoresWithoutID(insert *link.Site) bool {
	m := t.newMessage(nil)
	m.isRow = true
	if call, ok := t.CallAt(insert); ok {
		for _, argument := range call.ChainArguments() {
			m.search(whole(argument), inColumn)
		}
	}
	return m.encodesBody && m.lacksID()
}
