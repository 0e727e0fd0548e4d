package dump

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A wrapper is a kind of JSON object that carries an event.
type wrapper struct {
	name  string
	has   []string // members that identify it
	value string   // the member that holds the event, as JSON or in a string
	batch bool     // value is an array of other wrappers
	only  bool     // there are no members besides has
	key   keyPlace
}

// A keyPlace tells what a wrapper's member "key" says about a Kafka record.
type keyPlace int

const (
	noKey       keyPlace = iota
	optionalKey          // without the member, the key is unknown
	omittedKey           // without the member, the record has no key
)

const (
	rpk     = "rpk"
	connect = "Kafka Connect"
)

// wrappers lists the known kinds. The first match wins.
func wrappers() []wrapper {
	return []wrapper{
		{name: "kcat", has: []string{"topic", "partition", "offset", "payload"}, value: "payload", key: optionalKey},
		{name: rpk, has: []string{"topic", "partition", "offset", "timestamp"}, value: "value", key: omittedKey},
		{name: rpk, has: []string{"topic", "partition", "offset", "value"}, value: "value", key: optionalKey},
		{name: connect, has: []string{"schema", "payload"}, value: "payload", only: true},
		{name: "SNS", has: []string{"TopicArn", "Message"}, value: "Message"},
		{name: "SQS", has: []string{"MessageId", "Body"}, value: "Body"},
		{name: "SQS", has: []string{"messageId", "receiptHandle", "body"}, value: "body"},
		{name: "EventBridge", has: []string{"detail-type", "source", "detail"}, value: "detail"},
		{name: "Lambda", has: []string{"EventSource", "Sns"}, value: "Sns"},
		{has: []string{"Messages"}, value: "Messages", batch: true, only: true},
		{has: []string{"Messages", "ResponseMetadata"}, value: "Messages", batch: true, only: true},
		{has: []string{"Records"}, value: "Records", batch: true, only: true},
	}
}

// mayBeWrapper rules out, without parsing, the records of a topic that are framed or
// that start as no wrapper does.
func mayBeWrapper(text []byte) bool {
	return bytes.HasPrefix(text, []byte("{")) && !bytes.HasPrefix(text, []byte(`{"event_`)) &&
		slices.ContainsFunc([]string{`"schema"`, `"TopicArn"`, `"detail-type"`}, func(name string) bool { return bytes.Contains(text, []byte(name)) })
}

// A wrapped is a record that matches a wrapper. Its members are raw, because kcat
// prints bytes that are not UTF-8.
type wrapped struct {
	wrapper
	members map[string]json.RawMessage
}

// recognize returns nil if the text is not a wrapper.
func recognize(text []byte) *wrapped {
	var members map[string]json.RawMessage
	if bytes.HasPrefix(text, []byte(`{"event_id"`)) || json.Unmarshal(text, &members) != nil || members["event_id"] != nil || members["specversion"] != nil {
		return nil
	}
	for _, w := range wrappers() {
		if slices.ContainsFunc(w.has, func(name string) bool { return members[name] == nil }) ||
			w.only && len(members) != len(w.has) || w.batch && members[w.value][0] != '[' {
			continue
		}
		return &wrapped{w, members}
	}
	return nil
}

// contents returns the records in the wrapper; none for a tombstone.
func (w *wrapped) contents() (inner []envelope.Record, err error) {
	value := w.members[w.value]
	if w.batch {
		var items []json.RawMessage
		err := json.Unmarshal(value, &items)
		for _, item := range items {
			inner = append(inner, envelope.Record{Text: item})
		}
		return inner, err
	}
	r := envelope.Record{Headers: recordHeaders(w.members["headers"])}
	r.Header = headerValue(r.Headers, wire.Header)
	r.Key, r.Keyed = w.recordKey()
	_ = json.Unmarshal(w.members["topic"], &r.Topic) // only the dumps of Kafka have one
	if value == nil || string(value) == "null" {
		if isTombstone(r) {
			return nil, nil
		}
	} else if value[0] == '"' {
		r.Text = unquote(value)
	} else if r.Text = oneLine(value); w.name == connect {
		r.Text = withoutNulls(r.Text)
	}
	binary := r.Header != nil || isFramed(r.Text) || r.IsBinaryCloudEvent() && !json.Valid(r.Text)
	if w.name == rpk && binary && (bytes.Contains(value, []byte(`\ufffd`)) || bytes.Contains(r.Header, []byte("\ufffd"))) {
		return nil, errors.New("rpk has replaced the bytes of a binary value that are not UTF-8: validate kafka://BROKER/TOPIC, or a dump by kcat -J")
	}
	return []envelope.Record{r}, nil
}

// recordKey returns the key of a Kafka record, and whether the wrapper tells it.
func (w *wrapped) recordKey() (key []byte, known bool) {
	printed := w.members["key"]
	switch {
	case w.key == noKey || printed == nil:
		return nil, w.key == omittedKey
	case string(printed) == "null":
		return nil, true
	case printed[0] != '"':
		return oneLine(printed), true
	}
	key = unquote(printed)
	isDamaged := bytes.Contains(key, []byte("\ufffd")) // rpk replaces the bytes that are not UTF-8
	return key, !isDamaged
}

// recordHeaders reads the headers of a Kafka record. kcat prints names and values in one
// array or in one object, rpk an object for each header.
func recordHeaders(printed json.RawMessage) (headers []envelope.Header) {
	add := func(key string, value json.RawMessage) {
		if bytes.HasPrefix(value, []byte(`"`)) {
			headers = append(headers, envelope.Header{Key: key, Value: unquote(value)})
		}
	}
	var byName map[string]json.RawMessage
	if json.Unmarshal(printed, &byName) == nil {
		for _, key := range slices.Sorted(maps.Keys(byName)) {
			add(key, byName[key])
		}
	}
	var items []json.RawMessage
	_ = json.Unmarshal(printed, &items) // anything else has no items
	for i, item := range items {
		var h struct {
			Key   string
			Value json.RawMessage
		}
		if json.Unmarshal(item, &h) != nil && i%2 == 0 && i+1 < len(items) && json.Unmarshal(item, &h.Key) == nil {
			h.Value = items[i+1]
		}
		add(h.Key, h.Value)
	}
	return headers
}

// headerValue returns the last header of that name, or nil.
func headerValue(headers []envelope.Header, key string) []byte {
	for _, h := range slices.Backward(headers) {
		if h.Key == key {
			return h.Value
		}
	}
	return nil
}

// unquote decodes a valid JSON string, and keeps the bytes that are not UTF-8.
func unquote(quoted []byte) []byte {
	text := make([]byte, 0, len(quoted))
	for rest := quoted[1 : len(quoted)-1]; len(rest) > 0; {
		n := 0
		for n < len(rest) && rest[n] < 0x80 {
			n++
		}
		// No escape contains a byte above ASCII, so a run of ASCII is a string of its own.
		var part string
		_ = json.Unmarshal(slices.Concat([]byte(`"`), rest[:n], []byte(`"`)), &part)
		for text = append(text, part...); n < len(rest) && rest[n] >= 0x80; n++ {
			text = append(text, rest[n])
		}
		rest = rest[n:]
	}
	return text
}

// oneLine removes the indentation that a nested event has from its wrapper.
func oneLine(value []byte) []byte {
	var compact bytes.Buffer
	if json.Compact(&compact, value) != nil {
		return value
	}
	return compact.Bytes()
}

// withoutNulls removes the null members of objects: a Connect struct writes an absent
// field as null.
func withoutNulls(text []byte) []byte {
	if !bytes.Contains(text, []byte(":null")) {
		return text
	}
	doc, err := jsondoc.Parse("", text)
	if err != nil {
		return text
	}
	return dropNulls(doc.Root).Canonical()
}

func dropNulls(n *jsondoc.Node) *jsondoc.Node {
	out := &jsondoc.Node{Kind: n.Kind, Bool: n.Bool, Text: n.Text}
	for _, item := range n.Items {
		out.Items = append(out.Items, dropNulls(item))
	}
	for _, m := range n.Members {
		if m.Value.Kind != jsondoc.Null {
			out.Members = append(out.Members, jsondoc.Member{Name: m.Name, Value: dropNulls(m.Value)})
		}
	}
	return out
}
