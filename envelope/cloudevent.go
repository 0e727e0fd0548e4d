package envelope

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/syntax/ceheader"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// CloudEvents are the options for events in the format CloudEvents 1.0.
//
// Validate and ValidateAs take the structured and batched modes. The JSON pointers of a batch start
// with the event's index, and an empty batch is valid. ValidateKafkaRecord also takes the binary mode,
// in which a record without a value is a tombstone: its attributes are checked, and its schema must
// be known. An event in the [Envelope] is never read as a CloudEvent.
//
// For a JSON Schema, datacontenttype must be absent, */json or *+json, and absent data is checked
// as null. Avro or Protobuf data without a wire header must not have the content type of JSON, XML,
// text or the other binary format. The pointer of a finding in the data starts with /data in every
// mode. Mode Sample validates every structured CloudEvent.
type CloudEvents struct {
	// Accept makes a CloudEvent valid if its attributes and its data are. Without it,
	// a CloudEvent is invalid, because it lacks the fields of the envelope.
	Accept bool
	// VersionAttribute is the extension attribute that holds the aggregate's version.
	// If it is empty, a stream checks the ids of CloudEvents but not their order.
	VersionAttribute string
	// AggregateAttribute is the attribute that identifies an aggregate within a source.
	// Empty means subject.
	AggregateAttribute string
}

// A Header is a header of a Kafka record or of an HTTP request. A nil Value is absent.
type Header struct {
	Key   string
	Value []byte
}

// A binding is what the headers of a message say about its CloudEvent.
type binding struct {
	attributes []byte // a JSON object in binary mode; nil in structured mode
	schemaID   []byte // the record header [wire.Header]
}

// headerAttributes returns the attributes of a CloudEvent in binary mode, or nil if the
// headers announce none.
func headerAttributes(headers []Header) (attributes map[string]string, contentType string) {
	for _, h := range headers {
		if h.Value != nil && strings.EqualFold(h.Key, "content-type") {
			contentType = string(h.Value)
		}
	}
	attributes = ceheader.All(headers)
	if isEventFormat(contentType) || attributes["specversion"] == "" && (attributes["id"] == "" || attributes["type"] == "") {
		return nil, contentType
	}
	if contentType != "" {
		attributes["datacontenttype"] = contentType
	}
	return attributes, contentType
}

// IsBinaryCloudEvent reports whether the record's headers announce a CloudEvent in binary
// mode, of which Text is the data.
func (r Record) IsBinaryCloudEvent() bool {
	attributes, _ := headerAttributes(r.Headers)
	return attributes != nil
}

// bindingOf returns nil if the headers announce no CloudEvent, or if the value has the
// envelope. A value that is itself the announced CloudEvent is in structured mode.
func bindingOf(headers []Header, schemaID, value []byte, limit int) *binding {
	attributes, contentType := headerAttributes(headers)
	if attributes == nil {
		if isEventFormat(contentType) && isJSONType(contentType) {
			return &binding{}
		}
		return nil
	}
	if text := unwrap(schemaID, value, limit); isObject(text) && (mayHaveEnvelope(text) || mayBeCloudEvent(text, nil)) {
		switch doc, err := jsondoc.Parse("", text); {
		case err != nil:
		case hasEnvelope(doc.Root):
			return nil
		case isCloudEvent(doc.Root, nil) && (attributes["id"] == "" || doc.Root.TextOf("id") == attributes["id"] || doc.Root.TextOf("type") == attributes["type"]):
			return &binding{}
		}
	}
	b := &binding{attributes: []byte("{"), schemaID: bytes.Clone(schemaID)}
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		// Invalid UTF-8 becomes a noncharacter, which no attribute may contain.
		b.attributes = append(jsondoc.AppendString(b.attributes, strings.ToValidUTF8(name, "\uffff")), ':')
		b.attributes = append(jsondoc.AppendString(b.attributes, strings.ToValidUTF8(attributes[name], "\uffff")), ',')
	}
	b.attributes[len(b.attributes)-1] = '}'
	return b
}

// isBinary reports whether the text after h is the data of a CloudEvent in binary mode.
func (h *wireHeader) isBinary() bool { return h.isCloudEvent() && h.binding.attributes != nil }

// isCloudEvent reports whether the message's headers announce a CloudEvent.
func (h *wireHeader) isCloudEvent() bool { return h != nil && h.binding != nil }

// mayBeCloudEvent rules out most other events without parsing them.
func mayBeCloudEvent(text []byte, h *wireHeader) bool {
	return h.isCloudEvent() || slices.ContainsFunc([]string{`pecversion"`, `pecVersion"`, `PECVERSION"`},
		func(part string) bool { return bytes.Contains(text, []byte(part)) }) || escapesLetter(text)
}

// mayAnnounceCloudEvent rules out most other headers without allocating.
func mayAnnounceCloudEvent(headers []Header) bool {
	return slices.ContainsFunc(headers, func(h Header) bool {
		_, isAttribute := ceheader.Attribute(h.Key)
		return isAttribute || strings.EqualFold(h.Key, "content-type") && isEventFormat(string(h.Value))
	})
}

// versionMember returns the name of the member specversion, or "". Other formats have a
// specVersion too, so another letter case counts only beside data.
func versionMember(value *jsondoc.Node) (name string) {
	hasData := false
	for _, m := range value.Members {
		if strings.EqualFold(m.Name, "specversion") && name != "specversion" {
			name = m.Name
		}
		hasData = hasData || isDataMember(strings.ToLower(m.Name))
	}
	if name != "specversion" && !hasData {
		return ""
	}
	return name
}

func isDataMember(name string) bool { return name == "data" || name == "data_base64" }

// isCloudEvent reports whether a value is meant as a CloudEvent in structured mode.
func isCloudEvent(value *jsondoc.Node, h *wireHeader) bool {
	return value.Kind == jsondoc.Object && (h.isCloudEvent() || versionMember(value) != "") && !hasEnvelope(value)
}

// isBatch reports whether a value is meant as an array of CloudEvents.
func isBatch(value *jsondoc.Node) bool {
	return slices.ContainsFunc(value.Items, func(item *jsondoc.Node) bool { return isCloudEvent(item, nil) })
}

func isEmptyBatch(text []byte) bool {
	const space = " \t\r\n"
	rest, isArray := bytes.CutPrefix(bytes.TrimLeft(text, space), []byte("["))
	return isArray && string(bytes.Trim(rest, space)) == "]"
}

// A cloudEvent is one CloudEvent, in either mode. Its attributes are the members of
// result.event.
type cloudEvent struct {
	binary    bool          // the attributes come from headers, and so have no position
	data      *jsondoc.Node // the member data or data_base64; nil if there is none
	encoded   bool          // the data are bytes instead of a JSON value
	bytes     []byte
	broken    bool // the data cannot be read, which is reported
	tombstone bool // the record has no value, so there is no data to check
	by        schemaChoice
}

// attribute returns nil for an attribute that is absent or null.
func (r *result) attribute(name string) *jsondoc.Node {
	if value := r.event.Get(name); value != nil && value.Kind != jsondoc.Null {
		return value
	}
	return nil
}

// binaryCloudEvent validates a CloudEvent whose attributes are in headers.
func (j *fullValidator) binaryCloudEvent(ctx context.Context, store *schemaStore, data []byte, h *wireHeader) error {
	if !j.options.CloudEvents.Accept {
		j.unchecked = true
		j.add(rules.NotAnEvent.At(j.start(), "not an evctl event: the record is a CloudEvent, and CloudEvents are not accepted"))
		return nil
	}
	if !j.parseValue(h.binding.attributes) {
		return nil
	}
	j.event, j.cloud = j.doc.Root, &cloudEvent{binary: true, encoded: true, bytes: data, tombstone: h.tombstone}
	return j.cloudEvent(ctx, store, h)
}

// structuredCloudEvent validates a CloudEvent that is an object of j.doc.
func (j *fullValidator) structuredCloudEvent(ctx context.Context, store *schemaStore, event *jsondoc.Node, h *wireHeader) error {
	j.event, j.cloud = event, &cloudEvent{}
	j.readData()
	if e := j.cloud; e.data != nil && !e.encoded {
		e.bytes = j.doc.Text[e.data.Start:e.data.End]
	}
	return j.cloudEvent(ctx, store, h)
}

// cloudEventBatch validates each CloudEvent of an array. The findings of the batch are
// those of its events, with the index of the event before each path.
func (j *fullValidator) cloudEventBatch(ctx context.Context, store *schemaStore) error {
	for i, event := range j.doc.Root.Items {
		one := &fullValidator{options: j.options, role: j.role, file: j.file, given: j.given, result: result{doc: j.doc}}
		if err := one.structuredCloudEvent(ctx, store, event, nil); err != nil {
			return err
		}
		j.missingSchema = cmp.Or(j.missingSchema, one.missingSchema)
		j.batch = append(j.batch, one.result)
		for _, f := range one.findings {
			f.Path = "/" + strconv.Itoa(i) + f.Path
			j.findings = append(j.findings, f)
		}
	}
	return nil
}

// cloudEvent validates the attributes, and the data against the schema that the event names.
func (j *fullValidator) cloudEvent(ctx context.Context, store *schemaStore, h *wireHeader) error {
	j.attributes()
	j.unchecked = true // until the data have been checked
	if !j.cloud.broken {
		schemas, frame, err := j.dataSchemas(ctx, store, h)
		if err != nil {
			return err
		}
		if j.unchecked = schemas == nil; !j.unchecked && !j.cloud.tombstone {
			j.checkData(schemas, frame)
		}
	}
	for i := range j.findings {
		j.findings[i].Subject = j.subject
	}
	evctl.SortFindings(j.findings)
	return nil
}

// mediaType returns a content type in lower case and without its parameters.
func mediaType(contentType string) string {
	name, _, _ := strings.Cut(contentType, ";")
	return strings.ToLower(strings.TrimSpace(name))
}

// isEventFormat reports whether a content type is that of a CloudEvent in structured mode.
func isEventFormat(contentType string) bool {
	return strings.HasPrefix(mediaType(contentType), "application/cloudevents")
}

// isJSONType reports whether a content type means JSON, as an absent one does.
func isJSONType(contentType string) bool {
	name := mediaType(contentType)
	return name == "" || strings.HasSuffix(name, "/json") || strings.HasSuffix(name, "+json")
}
