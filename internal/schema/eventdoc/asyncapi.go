package eventdoc

import (
	"cmp"
	"crypto/sha256"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

func (r *reader) asyncAPI(root *node) {
	version := root.get("asyncapi")
	r.contentType = root.get("defaultContentType")
	switch major, _, _ := strings.Cut(version.scalar(), "."); major {
	case "2":
		r.v2 = true
		r.channels2(root)
	case "3":
		r.operations3(root)
	default:
		r.refuse(root.source, version.gap("convert the document to AsyncAPI 2 or 3", "evctl cannot read AsyncAPI version %q", version.text))
		return
	}
	r.doc.Library = len(r.uses)+len(r.doc.Gaps)+len(root.get("operations").members()) == 0
	r.doc.Position = cmp.Or(root.get("channels"), root.get("components"), root).at
	used := len(r.uses)
	r.remaining(root)
	for _, u := range r.uses[used:] {
		u.unused = true
	}
}

// remaining adds the messages that no operation uses. They count as sent if there is no operation.
func (r *reader) remaining(root *node) {
	part := func(n *node, name string) *node {
		if r.doc.Library {
			return r.object(name, n.get(name))
		}
		n, _ = r.resolve(n.get(name))
		return n
	}
	for _, entry := range part(root, "channels").members() {
		if channel, _ := r.resolve(entry); !r.v2 && (r.doc.Library || channel.get("messages") != nil) {
			r.channel3(entry, nil, r.doc.Library)
		}
	}
	used := map[evctl.Position]bool{}
	for _, u := range r.uses {
		used[u.Definition] = true
	}
	for _, m := range part(part(root, "components"), "messages").members() {
		if u := r.message(m, m.key, Topic{}); !used[u.Definition] {
			u.sent = r.doc.Library
			r.add(u, Topic{})
		}
	}
}

// object resolves a part of the document that may be missing. If it is no object, it is a gap.
func (r *reader) object(name string, n *node) *node {
	return r.expect(jsondoc.Object, name, n)
}

func (r *reader) expect(kind jsondoc.Kind, name string, n *node) *node {
	n, gap := r.resolve(n)
	if gap == nil && n.isSet() && !n.is(kind) {
		gap = n.gap("correct the document", "found %s, want %s", n.kind, kind)
	}
	if gap != nil {
		r.skip(name, gap)
	}
	if !n.is(kind) {
		return nil
	}
	return n
}

// channels2 reads AsyncAPI 2, whose verbs say what others may do.
func (r *reader) channels2(root *node) {
	for _, entry := range r.object("channels", root.get("channels")).members() {
		channel := r.object(entry.key, entry)
		topic := r.topic(channel, Topic{entry.key, entry.at})
		for _, verb := range []string{"subscribe", "publish"} {
			r.messages2(r.object(entry.key, channel.get(verb)).get("message"), topic, verb == "subscribe", nil)
		}
	}
}

func (r *reader) messages2(n *node, topic Topic, sent bool, open []*node) {
	switch m, _ := r.resolve(n); {
	case !n.isSet() || slices.Contains(open, m):
	case m.get("oneOf") != nil && m.get("payload") == nil:
		if list := r.expect(jsondoc.Array, topic.Name, m.get("oneOf")); list != nil && len(open) < 3 {
			for _, item := range list.children {
				r.messages2(item, topic, sent, append(open, m))
			}
		} else if list != nil {
			r.skip(topic.Name, list.gap("list the messages in one oneOf", "oneOf is nested too deeply"))
		}
	default:
		u := r.message(n, "", topic)
		u.sent = sent
		r.add(u, topic)
	}
}

// operations3 reads AsyncAPI 3. The application sends the reply to what it receives.
func (r *reader) operations3(root *node) {
	for _, entry := range r.object("operations", root.get("operations")).members() {
		operation := r.object(entry.key, entry)
		switch action := operation.get("action").scalar(); {
		case operation == nil:
		case action != "send" && action != "receive":
			r.skip(entry.key, cmp.Or(operation.get("action"), operation).gap("write send or receive", "the operation's action is %q", action))
		case !operation.get("channel").isSet():
			r.skip(entry.key, operation.gap("add channel with a $ref", "the operation has no channel"))
		default:
			r.channel3(operation.get("channel"), operation.get("messages"), action == "send")
			if reply := r.object(entry.key, operation.get("reply")); reply != nil {
				r.channel3(reply.get("channel"), reply.get("messages"), action == "receive")
			}
		}
	}
}

// channel3 adds the listed messages of a channel, or all if there is no list.
func (r *reader) channel3(n, listed *node, sent bool) {
	name := lastName(n)
	channel := r.object(name, n)
	var topic Topic
	if address := channel.get("address"); address.isSet() {
		topic = Topic{address.text, address.at}
	}
	topic = r.topic(channel, topic)
	messages := r.object(name, channel.get("messages")).members()
	if listed = r.expect(jsondoc.Array, name, listed); listed != nil {
		messages = listed.children
	}
	for _, m := range messages {
		u := r.message(m, cmp.Or(m.key, lastName(m)), Topic{Name: cmp.Or(topic.Name, name)})
		u.sent = sent
		r.add(u, topic)
	}
}

// topic returns the topic of a channel's Kafka binding, or else its address.
func (r *reader) topic(channel *node, address Topic) Topic {
	bindings, _ := r.resolve(channel.get("bindings"))
	kafka, _ := r.resolve(bindings.get("kafka"))
	if topic := kafka.get("topic"); topic.isSet() {
		return Topic{topic.text, topic.at}
	}
	return address
}

// lastName returns the last name in a reference, or the key of another value.
func lastName(n *node) string {
	if n.ref() != nil {
		return jsondoc.UnescapePointer(stem(n.ref().text))
	}
	if n == nil {
		return ""
	}
	return n.key
}

// stem returns the last token of a pointer, or a file's name without its ending.
func stem(address string) string {
	file, pointer, _ := strings.Cut(address, "#")
	if strings.Trim(pointer, "/") != "" {
		return path.Base(pointer)
	}
	return strings.TrimSuffix(path.Base(file), path.Ext(file))
}

// isGenerated reports whether a key stands for no name, as the converter to AsyncAPI 3 writes
// them: [PREFIX.]message[.NUMBER].
func isGenerated(key string) bool {
	if rest := strings.TrimRight(key, "0123456789"); rest != key {
		return strings.HasSuffix("."+rest, ".message.")
	}
	return key == "" || strings.HasSuffix("."+key, ".message")
}

// message reads a message or a reference to one. key is its key in the channel, if any.
func (r *reader) message(n *node, key string, channel Topic) *use {
	m, gap := r.resolve(n)
	if gap == nil && !m.is(jsondoc.Object) {
		gap = m.gap("correct the document", "found %s, want a message", m.kind)
	}
	u := &use{}
	if gap != nil {
		u.Definition, key = gap.Position, cmp.Or(key, lastName(n))
	} else if u.Definition = m.at; m == m.source.root {
		key = stem(m.source.name)
	} else if m != n {
		key = m.key
	}
	if gap.isExternal() {
		m, gap = objectWith("payload", gap.asSchema()), nil
	}
	field, broken := r.withTraits(m)
	if name := field("name").scalar(); name != "" {
		u.declared = legal(name)
	}
	if id := field("messageId").scalar(); id != "" || !isGenerated(key) {
		u.key = legal(cmp.Or(id, key))
	}
	u.label, u.hidden = cmp.Or(u.declared, u.key, legal(channel.Name)), gap != nil || broken != nil
	if contentType := cmp.Or(field("contentType"), r.contentType); contentType != nil {
		name, _, _ := strings.Cut(contentType.scalar(), ";")
		u.ContentType, u.ContentTypeAt = strings.ToLower(strings.TrimSpace(name)), contentType.at
	}
	payload, format, headers, misplaced := m.get("payload"), field("schemaFormat"), field("headers"), withoutPayload(m)
	if misplaced != nil {
		payload = m // so that the gap changes with it
	}
	u.HasPayload, u.HasHeaders = payload.isSet(), headers.isSet()
	u.payload = func() (*evctl.Schema, *Gap) {
		schema, own := r.schema(payload, format, u.Definition)
		return schema, cmp.Or(gap, broken, misplaced, own)
	}
	u.headers = func() (*evctl.Schema, *Gap) { return r.headers(headers, u.Definition) }
	return u
}

// joined returns the first of two gaps, with a content that changes with both. first may be nil.
func joined(first, next *Gap) *Gap {
	gap := *cmp.Or(first, next)
	gap.Content = sha256.Sum256(slices.Concat(gap.Content[:], next.Content[:], []byte(next.Cause)))
	return &gap
}

// withoutPayload reports a schema that stands in the place of a message.
func withoutPayload(m *node) *Gap {
	if m.get("payload") == nil && cmp.Or(m.get("properties"), m.get("fields"), m.get("schema"), m.get("allOf"), m.get("oneOf"), m.get("anyOf")) != nil {
		return m.gap("put the schema under payload", "found a schema, want a message")
	}
	return nil
}

// withTraits returns the fields of a message. Traits are merged in their order; in
// AsyncAPI 2 they override the message, and in AsyncAPI 3 the message overrides them.
func (r *reader) withTraits(m *node) (field func(name string) *node, gap *Gap) {
	var layers []*node
	traits, gap := r.resolve(m.get("traits"))
	if traits.is(jsondoc.Array) {
		external := 0
		for _, item := range traits.children {
			trait, broken := r.resolve(item)
			if broken.isExternal() {
				external++
				trait, broken = broken.asTrait(external), nil
			}
			if layers = append(layers, trait); broken != nil {
				gap = joined(gap, broken)
			}
		}
	} else if traits.isSet() {
		gap = traits.gap("correct the document", "found %s, want a list of traits", traits.kind)
	}
	if r.v2 {
		layers = slices.Insert(layers, 0, m)
	} else {
		layers = append(layers, m)
	}
	return func(name string) (value *node) {
		for _, layer := range layers {
			value = r.merge(value, layer.get(name), 0)
		}
		return value
	}, gap
}

// messageFile reads a file that is a message, or that holds only messages by name.
func (r *reader) messageFile(root *node) bool {
	isMessage := func(n *node) bool {
		return n.get("payload").is(jsondoc.Object) && cmp.Or(n.get("$schema"), n.get("properties"), n.get("type")) == nil && n.key != "properties"
	}
	messages := []*node{root}
	if !isMessage(root) {
		messages = root.members()
	}
	if len(messages) == 0 || slices.ContainsFunc(messages, func(n *node) bool { return !isMessage(n) }) {
		return false
	}
	r.doc.Library = true
	for _, m := range messages {
		u := r.message(m, m.key, Topic{})
		u.sent = true
		r.add(u, Topic{})
	}
	return true
}
