package payload

import (
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
)

// fieldNamed returns the field of a shape that has one of some JSON names, ignoring case and separators.
func fieldNamed(p codefacts.Payload, names ...string) (codefacts.Field, bool) {
	shape, _ := p.Resolve(p.Shape)
	for _, name := range names {
		for _, f := range shape.Fields {
			if strings.EqualFold(strings.ReplaceAll(strings.ReplaceAll(f.Name, "_", ""), "-", ""), name) {
				return f, true
			}
		}
	}
	return codefacts.Field{}, false
}

func typeMember(p codefacts.Payload) (codefacts.Field, bool) {
	return fieldNamed(p, "eventtype", "eventname", "type", "event")
}

// carrier returns the field in which a team's own envelope would hold the payload.
func carrier(p codefacts.Payload) (codefacts.Field, bool) {
	for _, name := range []string{"payload", "data", "body", "detail", "event"} {
		if f, ok := fieldNamed(p, name); ok {
			if _, kind := p.Resolve(f.Shape); kind == codefacts.Struct || kind == codefacts.Map || kind == codefacts.Opaque {
				return f, true
			}
		}
	}
	return codefacts.Field{}, false
}

// isOwnEnvelope reports whether a type is an event's envelope even where no broker is in sight.
func isOwnEnvelope(p codefacts.Payload) bool {
	if !isStruct(p) {
		return false
	}
	_, typed := fieldNamed(p, "eventtype")
	_, carries := fieldNamed(p, "payload")
	shape, _ := p.Resolve(p.Shape)
	return typed && carries && shape.Type != envelopeType
}

// typed returns a message's payload with the type in an interface.
func typed(body value, consumer bool) codefacts.Payload {
	if !body.is(opBox) {
		return codefacts.Payload{Message: true, Consumer: consumer, Unknown: behindInterface}
	}
	return codefacts.Payload{Message: true, Consumer: consumer, Shapes: body.in.Shapes, Shape: body.Index}
}

func isStruct(p codefacts.Payload) bool {
	if p.Shapes == nil {
		return false
	}
	_, kind := p.Resolve(p.Shape)
	return kind == codefacts.Struct
}

// inner returns the payload that a field's own type gives.
func inner(outer codefacts.Payload, f codefacts.Field) *codefacts.Payload {
	in := &codefacts.Payload{Consumer: outer.Consumer, Shapes: outer.Shapes, Shape: f.Shape}
	if _, kind := outer.Resolve(f.Shape); kind == codefacts.Opaque {
		in.Shapes, in.Unknown = nil, "the Go type in the envelope's "+strconv.Quote(f.Name)+" could not be followed"
	}
	return in
}

// A filling is a value in the body of a message.
type filling struct{ in, body *term }

// published notes what a message holds, unless a further caller must tell. A message that is
// built is left out if a call that publishes it has shown the same, or if it is only an HTTP response.
func (p *program) published(s *summary, at site, c chain, built bool) (waits value) {
	message := p.unboxed(&s.Terms[at.Term], c)
	set := message
	for set.is(opWith) && set.Text != bodyField {
		set = p.unboxed(set.arg(0), set.chain)
	}
	if !set.is(opWith) { // received, or built elsewhere
		return set
	}
	encoded, body, key := p.unboxed(set.arg(1), set.chain), p.eval(set.arg(1), set.chain), filling{in: set.term}
	switch {
	case encoded.is(opJSON):
		body, key.in = p.eval(encoded.arg(0), encoded.chain), encoded.term
	case forwards(encoded):
		return value{}
	case isStruct(typed(body, false)): // the client encodes it
	case encoded.is(opZero):
		return value{}
	default:
		body = encoded
	}
	if body.open {
		return body
	} else if body.in != nil {
		key.body = body.term
	}
	if built && (p.filled[key] || p.fates[key.in] == answered) || body.is(opBox) && body.Text == envelopeType {
		return value{}
	}
	found := typed(body, false)
	names := []value{p.field(message, "DetailType"), p.field(message, "Topic"), p.field(message, "Subject"),
		p.field(p.field(message, "TopicPartition"), "Topic"), p.eval(&s.Terms[at.Target], c)}
	if !encoded.is(opJSON) {
		found.Unknown = "the message does not come from one call of json.Marshal"
	} else if found.Unknown == "" {
		if names, waits = p.unwrap(&found, body, names); waits.open {
			return waits
		}
	}
	if at.Call != unknown {
		found.Unknown = "the message goes to an interface whose implementation was not found"
	}
	for _, name := range names {
		if name.open && name.is(opParam) {
			return name
		} else if name.is(opConst) {
			found.Names = append(found.Names, []string{name.Text})
		}
	}
	p.filled[key] = p.filled[key] || !built
	p.note(found, body, at, c)
	return value{}
}

// forwards reports whether bytes are those of another message or of an envelope, and so are judged elsewhere.
func forwards(v value) bool {
	return strings.HasSuffix(v.path, " "+bodyField) || strings.HasSuffix(v.path, " "+payloadField)
}

// unwrap adds the version and the payload that a marshalled struct holds, and returns what may name its
// event. An envelope that names its event may share its topic with others.
func (p *program) unwrap(found *codefacts.Payload, body value, topics []value) (names []value, waits value) {
	if f, ok := fieldNamed(*found, "schemaversion", "eventversion"); ok {
		if version := p.field(body, f.Go); version.is(opConst) {
			found.Version, _ = strconv.Atoi(version.Text)
		} else if version.open && version.is(opParam) {
			return nil, version
		}
	}
	if f, ok := carrier(*found); ok {
		found.Member, found.Inner = f.Name, inner(*found, f)
		held := p.field(body, f.Go)
		if held.is(opJSON) {
			held = p.eval(held.arg(0), held.chain)
		}
		if in := typed(held, false); found.Inner.Unknown != "" && in.Unknown == "" {
			found.Inner = &in
		} else if found.Inner.Unknown != "" && held.open {
			return nil, held
		}
	}
	f, ok := typeMember(*found)
	if !ok || f.Name == found.Member {
		return topics, value{}
	}
	name := p.field(body, f.Go)
	if name.open {
		return nil, name
	} else if found.Inner != nil {
		topics = nil
	}
	if name.is(opConst) {
		found.NamedBy = f.Name
	}
	return append([]value{name}, topics...), value{}
}

// received notes what a decoder fills from a message, or from the payload in a team's own envelope,
// unless a further caller must tell.
func (p *program) received(at site, data, target value, c chain) (waits value) {
	source, outer, nested := data, target, data.Op == opDecoded && data.path != "" && !forwards(data)
	if nested {
		source, outer = p.unboxed(data.arg(0), data.chain), p.eval(data.arg(1), data.chain)
	}
	found := typed(outer, true)
	fromMessage := strings.HasSuffix(source.path, " "+bodyField)
	if fromMessage {
		p.fates[source.read] |= decoded
	} else if source.open || !isOwnEnvelope(found) && !delivered(source, c) {
		return source
	}
	if outer.is(opBox) && outer.Text == envelopeType {
		return value{}
	} else if waits = firstOpen(target, outer, source); waits.open {
		return waits
	}
	for _, f := range slices.Concat(chain{{site: at}}, c) {
		for _, g := range slices.Backward(f.site.Guards) {
			if g.Values != nil {
				found.Names = append(found.Names, g.Values)
			}
		}
	}
	if found.Unknown == "" {
		shape, _ := found.Resolve(found.Shape)
		f, wraps := carrier(found)
		if _, tells := typeMember(found); tells && !wraps && len(shape.Fields) == 1 { // only looks at the type
			return value{}
		} else if wraps {
			found.Member, found.Inner = f.Name, inner(found, f)
		}
		if nested && (!wraps || data.path != " "+f.Go) {
			return value{}
		} else if nested {
			in := typed(target, true)
			found.Inner = &in
			p.fates[outer.term] |= decoded
		} else if wraps && found.Inner.Unknown != "" && !at.Foreign {
			p.wrappers[outer.term] = append(p.wrappers[outer.term], p.placed(found, target, at, c)...)
			return value{}
		}
	}
	if found.Inner == nil {
		found.Names = append(found.Names, p.topicOf(source)...)
	}
	if at.Foreign {
		found.Unknown = "the message is not decoded by encoding/json"
	}
	p.note(found, target, at, c)
	return value{}
}

// delivered reports whether bytes are the parameter of a handler that a client calls.
func delivered(v value, c chain) bool {
	return v.is(opParam) && slices.ContainsFunc(c, func(f frame) bool {
		return f.key == v.Text && f.call == nil && slices.ContainsFunc(f.site.Guards, func(g guard) bool { return g.Term == subscribed })
	})
}

// topicOf returns the constant topic in the configuration of the reader that returned a message.
func (p *program) topicOf(v value) [][]string {
	for v.Op == opCall && p.steps < maxSteps {
		for i := 1; i < len(v.Args); i++ {
			if topic := p.field(p.eval(v.arg(i), nil), "Topic"); topic.is(opConst) {
				return [][]string{{topic.Text}}
			}
		}
		v = p.eval(p.eval(v.arg(0), nil).arg(0), nil)
	}
	return nil
}
