package payload

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// A filling is a value in the body of a message: the origin of the bytes, and the Box of what they encode.
type filling struct{ bytes, box place }

// An exit is a place where a message leaves the program, or is made ready to.
type exit struct {
	at     trace.Ref
	body   trace.Value
	topics []trace.Value // what may name the event, the most specific first
	names  []string      // constants that may name it
	// inner tells that the bytes are only made here. They are left out if they are shown elsewhere,
	// or are only an HTTP response.
	inner   bool
	encodes bool   // the receiver encodes a struct or a map as JSON
	unknown string // why the message cannot be compared in any case
}

// messageAt returns the exit of a client's message.
func messageAt(at trace.Ref, message trace.Value) exit {
	return exit{at: at, body: roleOf(message, gotype.Body), topics: []trace.Value{
		message.Field("DetailType"), message.Field("Topic"), message.Field("Subject"), message.Field("TopicPartition").Field("Topic"),
	}}
}

func (c *collector) follow(e exit) { c.search(func(q query) trace.Value { return q.published(e) }) }

// publishes notes the messages that are given to a client, or to an interface without an implementation.
func (c *collector) publishes() {
	for _, call := range c.with(gotype.Publishes, gotype.Sends, gotype.Offers) {
		role := gotype.CallOf(call.Def())
		if role.Kind == gotype.Offers && len(c.Callees(call)) > 0 {
			continue
		}
		topic := other(call)
		if role.Other == 0 {
			topic = topic.Field("Topic")
		}
		for i := role.Data - 1; call.Argument(i).Frame != nil; i++ {
			e := exit{at: call, body: whole(call.Argument(i))}
			if role.Kind == gotype.Publishes {
				e = messageAt(call, e.body)
			}
			if e.topics = append(e.topics, topic); role.Kind == gotype.Offers {
				e.unknown = "the message goes to an interface whose implementation was not found"
			}
			if c.follow(e); call.Argument(i) == call.In(i+1) { // it is not variadic
				break
			}
		}
	}
}

// built notes the messages and own envelopes that are made, wherever they are published.
func (c *collector) built() {
	for _, state := range append(c.states(gotype.Body), c.with(gotype.Wraps)...) {
		e := messageAt(state, whole(state))
		if state.Def().Op == lineage.Call {
			e = exit{at: state, body: data(state)}
		}
		e.inner = true
		c.follow(e)
	}
	for _, call := range c.with(gotype.Encodes) {
		if bytes, ok := output(call); ok && data(call).Is(lineage.Box) {
			box := only(c.Origins(data(call)))
			if !box.Is(lineage.Box) {
				continue
			}
			var found codefacts.Payload
			if found.Shape = c.copyShape(&found.Shapes, c.table(box), box.Type.Def().Index, map[int]int{}); isOwnEnvelope(found) {
				c.follow(exit{at: call, body: bytes, inner: true})
			}
		}
	}
}

// output returns the bytes that a call encodes, if a result or a buffer keeps them.
func output(call trace.Ref) (bytes trace.Value, ok bool) {
	for _, user := range call.Frame.Users(call.Node) {
		n := call.To(user).Def()
		isResult := n.Op == lineage.Result && n.Index == 0 && call.Def().Name() != "Encode"
		if isResult || n.Is(lineage.Written) && slices.ContainsFunc(call.Frame.Users(user), func(next int) bool { return kindOf(call.To(next)) == gotype.Keeps }) {
			return whole(call.To(user)), true
		}
	}
	return bytes, false
}

// forwards reports whether bytes are those of another message or of an envelope, and so are judged elsewhere.
func forwards(v trace.Value) bool {
	return v.Last().Role == gotype.Body || v.Last().Role == gotype.Payload || kindOf(v.Maker()) == gotype.Body
}

// published notes what a message holds, unless a further caller must tell.
func (q query) published(e exit) (waits trace.Value) {
	bytes := q.content(e.body)
	value, isJSON := encoded(bytes)
	switch {
	case bytes.Open && forwards(bytes) && bytes.Last().At.Frame == nil: // the message itself is a parameter
		return bytes
	case forwards(bytes), bytes.Frame == nil && forwards(e.body) && !e.inner: // one of several messages is seen where it is built
		return waits
	case !isJSON:
		value = e.body
	}
	if types := q.types(value); isJSON && types != nil {
		return q.each(types, func(q query) trace.Value { return q.published(e) })
	}
	found, box := q.typed(value, false)
	found.Message = true
	switch {
	case isJSON, e.encodes && isStruct(found):
	case isStruct(found): // the client encodes it
		found.Unknown, found.AvroShapes = notMarshalled, q.avroShapesOf(box)
	case bytes.Is(lineage.Zero):
		return waits
	default:
		found, box = codefacts.Payload{Message: true, Unknown: notMarshalled}, bytes
		encodedBox := q.avroBox(bytes)
		if encodedBox.Open {
			return encodedBox
		}
		found.AvroShapes = q.avroShapesOf(encodedBox)
	}
	if box.Open {
		return box
	}
	key := filling{placeOf(bytes.Ref), placeOf(box.Type)}
	if box.Type.Def().Key == gotype.Envelope || e.inner && (q.shown[key] || isJSON && q.fate(bytes) == answered) {
		return waits
	}
	if found.Unknown == "" {
		if waits = q.unwrap(&found, value, &e); waits.Open {
			return waits
		}
	}
	for _, topic := range e.topics {
		name, waits := q.topic(topic)
		if waits.Open {
			return waits
		}
		if e.names = append(slices.Clip(e.names), name); name == "" {
			found.Settings = append(found.Settings, q.settings(topic)...)
		}
	}
	for _, name := range e.names {
		if name != "" {
			found.Names = append(found.Names, []string{name})
		}
	}
	found.Unknown = cmp.Or(e.unknown, found.Unknown)
	q.shown[key] = q.shown[key] || !e.inner
	q.note(found, e.at)
	return waits
}

const notMarshalled = "the message does not come from one call of json.Marshal"

// unwrap adds the version, the payload and the name that a marshalled struct holds. An envelope
// that names its event may share its topic with others, so its topics are dropped.
func (q query) unwrap(found *codefacts.Payload, body trace.Value, e *exit) (waits trace.Value) {
	if f, ok := fieldNamed(*found, "schemaversion", "eventversion"); ok {
		version, waits := text(q.walk, body.Field(f.Go), 0)
		if waits.Open && len(waits.Path) == 0 {
			return waits
		}
		found.Version, _ = strconv.Atoi(version)
	}
	if f, ok := carrier(*found); ok {
		found.Member, found.Inner = f.Name, inner(*found, f)
		if waits = q.fillInner(found, body.Field(f.Go)); waits.Open {
			return waits
		}
	}
	f, ok := typeMember(*found)
	if !ok || f.Name == found.Member {
		return trace.Value{}
	}
	name, waits := q.constant(body.Field(f.Go))
	if found.Inner != nil {
		e.topics = nil
	}
	if name != "" {
		found.NamedBy, e.names = f.Name, slices.Concat([]string{name}, e.names)
	}
	return waits
}

// fillInner gives an own envelope the type of the value in its member, unless the member's type says all.
func (q query) fillInner(found *codefacts.Payload, held trace.Value) (waits trace.Value) {
	if found.Inner.Unknown == "" {
		return waits
	}
	if value, ok := encoded(q.content(held)); ok {
		held = value
	}
	in, box := q.typed(held, false)
	if in.Unknown == "" {
		found.Inner = &in
	}
	return box
}
