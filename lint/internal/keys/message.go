package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/eventid"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the ids in a message. A request has one key, but a message may have an id for the broker
// and another for consumers, so each is kept apart.

// maxMessageValues bounds the values that the search of one message visits.
const maxMessageValues = 3_000

// A Message holds what the code shows of a published message, or of an outbox row.
type Message struct {
	q    *query
	path []hop // the calls that lead to the publish, the outermost first
	seen map[[2]trace.Key]bool

	ids         []messageID
	mayHaveID   bool // a part that is not visible, or is not named as an id, may identify the event
	storedBody  bool // the body is read from a store
	encodesBody bool // the code encodes the body as JSON
	isRow       bool // only the encoded body counts, because a relay need not send the other columns
}

type messageID struct {
	name      string
	value     trace.Value
	ambiguous bool      // the name fits an entity's id too
	filledBy  trace.Ref // the call that generates the id if the value is empty
}

// A section is the part of a message in which a value stands.
type section int

const (
	inDetail  section = iota // a topic, a partition key or a business field: hides no id if it is not visible
	inColumn                 // a row, outside its encoded body
	inBody                   // the message itself, its envelope or its payload
	inHeaders                // the headers or the options
)

func (t *Tracer) newMessage(path []hop) *Message {
	q := t.rowQuery()
	q.ofEvent = true
	return &Message{q: q, path: path, seen: map[[2]trace.Key]bool{}}
}

func (m *Message) search(v trace.Value, in section) { m.follow(v, v, in) }

// follow searches v, an earlier state of the value final. Fields are read from final, so that later assignments count.
func (m *Message) follow(v, final trace.Value, in section) {
	n, key := v.Def(), [2]trace.Key{v.Key(), final.Key()}
	if m.seen[key] || n.Holds == lineage.Context || n.Op == lineage.Func {
		return
	}
	m.seen[key] = true
	sendsRowID := !m.isRow && n.Op == lineage.Field && (eventid.MayIdentifyMessage(n.Text) || eventid.IdentifiesMessage(n.Text))
	switch {
	case sendsRowID || len(m.seen) > maxMessageValues:
		m.mayHaveID = true
	case in == inDetail && (n.Holds == lineage.Scalar || n.Quantity != lineage.NoQuantity):
	case v.Is(lineage.Element) && (n.Is(lineage.Ranged) || lineage.Form(n.Index) == lineage.Blend): // the names of a map's entries matter
		m.search(whole(v.In(0)), in)
	default:
		if origin, ends := m.q.Sources(v, func(from trace.Source) { m.follow(from.Value, final, in) }); ends {
			m.inOrigin(origin, final, in)
		}
	}
}

// inOrigin searches a value at which the trace ends.
func (m *Message) inOrigin(v, final trace.Value, in section) {
	switch n := v.Def(); {
	case n.Op == lineage.Zero, n.Op == lineage.Const:
	case n.Op == lineage.Result, n.Op == lineage.After:
		m.inCall(v, in)
	case v.Is(lineage.Part):
		value := whole(valueOfPart(v.Ref))
		if hasFixedName(v.Ref) && !v.Same(final) {
			value = final.Field(n.Text)
		}
		m.inMember(keySearch{m.q}.nameOf(v.Ref), n, value, in)
	case !v.Is(lineage.Mix) && !v.Is(lineage.Update):
		m.missesPart(in)
	case n.Is(lineage.Embedded):
		m.follow(whole(v.In(1)), final, in)
	case in == inHeaders && isPair(v.Ref):
		name := keySearch{m.q}.constantName(valueOfPart(v.In(0)), 0)
		m.inMember(name, &lineage.Node{}, v.Field("Value"), in)
	default:
		for i := range n.In {
			if n.Is(lineage.Record) || n.Op == lineage.Update {
				m.follow(whole(v.In(i)), final, in)
			} else {
				m.search(whole(v.In(i)), in)
			}
		}
	}
}

// isPair recognises a header such as kafka.Header{Key: name, Value: value}.
func isPair(r trace.Ref) bool {
	return r.Def().Is(lineage.Record) && r.In(0).Def().Text == "Key" && r.In(1).Def().Text == "Value"
}

// inMember searches a field, a map entry or a header. The name is empty if it is not known.
func (m *Message) inMember(name string, part *lineage.Node, value trace.Value, in section) {
	alias := part.Holds
	ofLibrary := part.Key == "" && alias != "" // such as the Id of an entry in an SQS batch
	switch {
	case in == inColumn:
		m.search(value, in)
	case eventid.IdentifiesMessage(name), eventid.IdentifiesMessage(alias):
		m.ids = append(m.ids, messageID{name: name, value: value})
	case !ofLibrary && (eventid.MayIdentifyMessage(name) || eventid.MayIdentifyMessage(alias)):
		m.ids = append(m.ids, messageID{name: name, value: value, ambiguous: true})
	case eventid.HoldsHeaders(name):
		m.search(value, inHeaders)
	case eventid.HoldsBody(name), name == "":
		m.search(value, in)
	default:
		m.search(value, inDetail)
	}
}

// inCall searches a value that a call without a known body returns or changes.
func (m *Message) inCall(v trace.Value, in section) {
	call := v.Maker()
	isChanged := v.Def().Op == lineage.After
	encodes := gotype.CallOf(call.Def()).Kind == gotype.Encodes
	switch {
	case generates(call):
	case returnsState(call) && !(m.isRow && isChanged), isChanged && m.readsRows(call):
		if in == inBody && !m.isRow {
			m.storedBody = true
		} else {
			m.missesPart(in)
		}
	case isChanged && encodes:
	case isChanged, v.InField():
		m.missesPart(in)
	default:
		if encodes {
			m.encodesBody, in = true, inBody
		} else if !m.q.isPure(call) || call.Def().Text == "fmt.Sprintf" { // a format may spell an id
			m.missesPart(in)
		}
		if call.Def().Key == note.EnvelopePackage+".Validator.Marshal" {
			m.ids = append(m.ids, messageID{name: "EventID", value: whole(firstArgument(call)).Field("EventID"), filledBy: call})
		}
		for i := range call.Def().In {
			if isClient := i == 0 && !followsFromOperands(call); !isClient {
				m.search(whole(call.In(i)), in)
			}
		}
	}
}

// readsRows recognises a method of a query's result, such as rows.Scan or cursor.All.
func (m *Message) readsRows(call trace.Ref) bool {
	return slices.ContainsFunc(m.q.value(receiverOf(call)), Origin.isRead)
}

func (m *Message) missesPart(in section) { m.mayHaveID = m.mayHaveID || in >= inBody }
