package envelope

import (
	"slices"

	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/wire"
)

// isDeadLetter reports whether a writer sends a dead letter of Spring Kafka or Kafka Connect to a
// topic without checks of its own. A refusal would make the consumer retry its record for ever.
// A record that returns to its original topic is no dead letter.
func (r *recordReader) isDeadLetter(topic string, headers []Header) (found bool) {
	if !r.hasTopic || r.role.reads || r.rule.listed && !r.rule.unchecked {
		return false
	}
	for _, h := range headers {
		switch h.Key {
		case "kafka_dlt-original-topic", "kafka_original-topic", "__connect.errors.topic":
			return string(h.Value) != topic // later headers name retry topics, which Spring may reuse
		case "kafka_dlt-exception-fqcn":
			found = true
		}
	}
	return found
}

// isPlainlyNoEvent recognizes most records without the envelope, without parsing or allocating.
func (r *recordReader) isPlainlyNoEvent(headers []Header, schemaID, value []byte) bool {
	frame, err := splitRecord(schemaID, value, r.options.MaxBytes)
	switch {
	case err != nil, r.options.CloudEvents.Accept && (mayAnnounceCloudEvent(headers) || mayBeCloudEvent(frame.Payload, nil)):
		return false
	case isObject(frame.Payload) || isObject(value):
		return !mayHaveEnvelope(frame.Payload)
	}
	c := r.loadedSchema(&frame.Name)
	if c == nil || c.bytes == nil {
		return frame.Format == wire.Bare || !r.store.asksRegistry && !r.ignoresIDs
	}
	selected, _, err := c.bytes.behind(frame.Format, frame.Payload)
	return err == nil && r.eventCodec(selected) == nil
}

// isMeantAsEvent reports whether a checked record has the envelope, or is an accepted CloudEvent
// with a known schema.
func (r *recordReader) isMeantAsEvent(found *result, text []byte, h *wireHeader) bool {
	switch {
	case found.cloud != nil:
		return found.subject != ""
	case found.batch != nil:
		return slices.ContainsFunc(found.batch, func(one result) bool { return one.subject != "" })
	case h != nil && h.hasEventSchema:
		return true
	case found.doc != nil:
		return r.rule.isEvent(fieldsOf(found.doc.Root))
	case len(text) > r.options.MaxBytes:
		return r.rule.isEvent(r.fast.scanFields(text))
	}
	_, hasID := r.fast.textOf(text, eventID) // the text is cut, or no JSON
	_, hasType := r.fast.textOf(text, eventType)
	return hasID && hasType
}

// scanFields is fieldsOf for a text that is too large to parse. It stops at a syntax error.
func (p *fastValidator) scanFields(text []byte) (set fieldSet) {
	m := program.Get(text)
	defer m.Free()
	i := m.Space(0)
	if m.Byte(i) != '{' {
		return 0
	}
	i = m.Space(i + 1)
	for more := m.Byte(i) == '"'; more && i >= 0; i, more = m.Separator(i) {
		field, value := m.Name(p.fields, i, eventID)
		if value < 0 {
			break
		}
		if eventID <= field && field <= payload {
			set |= 1 << field
		}
		if i = m.PassOver(value, 1); i < 0 {
			break
		}
	}
	return set
}

const uncheckedHint = `; to leave unlisted topics alone, set "*": {unchecked: true} under envelope.topics, or the option unchecked`

// exempt lets a record that is no event pass on an unchecked topic. On an unlisted topic, the
// findings name that setting.
func (r *recordReader) exempt(found *result, text []byte, h *wireHeader) {
	switch {
	case r.isMeantAsEvent(found, text, h):
	case r.rule.unchecked:
		*found = result{unchecked: true, exempt: true, missingSchema: found.missingSchema}
	case r.hasTopic && !r.rule.listed && found.usedSchema == nil && len(found.findings) > 0:
		found.findings[0].Message += uncheckedHint
	}
}
