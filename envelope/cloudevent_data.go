package envelope

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// checkData validates the data of a CloudEvent as a plain record is validated, and
// moves the findings to the event. The frame holds data that are bytes.
func (j *fullValidator) checkData(c *compiledSchema, frame wire.Frame) {
	e, ref := j.cloud, c.schema.SchemaRef
	k := &fullValidator{options: j.options, role: j.role, file: j.file}
	contentType := j.event.TextOf("datacontenttype")
	path, located := "/data", false // located: the findings have their positions in the event
	switch {
	case c.err != nil:
		k.recordNotChecked(ref, c.err)
	case c.bytes != nil && !e.encoded && e.data != nil:
		k.recordNotChecked(ref, errors.New("the schema is "+string(c.schema.Format)+"; put the serialized bytes into data_base64"))
	case c.bytes != nil:
		j.binaryData(k, c, frame)
	case c.describesCloudEvent() && e.member() != "" && !c.declares(e.member()):
		k.recordNotChecked(ref, errors.New("the schema describes a whole CloudEvent, but not its "+e.member()))
	case c.describesCloudEvent() && !e.binary:
		k.doc, path, located = j.doc, "", true
		k.jsonPayload(c, j.event)
	case !isJSONType(contentType) && frame.Format == wire.Bare:
		k.recordNotChecked(ref, fmt.Errorf("datacontenttype is %s, but a JSON Schema needs JSON data", quote(contentType)))
	case c.describesCloudEvent():
		if path = ""; len(frame.Payload) == 0 {
			k.jsonRecord(c, j.doc.Text)
		} else if k.parseValue(frame.Payload) {
			k.doc = nil
			k.jsonRecord(c, slices.Concat([]byte(`{"data":`), frame.Payload, []byte(","), j.doc.Text[1:]))
		}
	case e.encoded && len(frame.Payload) > 0:
		located = e.binary
		k.jsonRecord(c, frame.Payload)
	case e.encoded || e.data == nil:
		if !c.accepts(j.role, []byte("null")) {
			k.add(rules.PayloadValid.At(k.start(), "%s: the event has no data, but the schema does not allow null", ref))
		}
	case !c.accepts(j.role, j.doc.Text[e.data.Start:e.data.End]):
		k.doc, located = j.doc, true
		k.jsonPayload(c, e.data)
	}
	j.unchecked = k.unchecked
	for _, f := range k.findings {
		if f.Path = path + strings.TrimPrefix(f.Path, "/payload"); !located {
			f.Position = j.dataPosition()
		}
		j.findings = append(j.findings, f)
	}
}

// member returns the member that holds the data in structured mode; "" without data.
func (e *cloudEvent) member() string {
	switch {
	case e.data == nil && len(e.bytes) == 0:
		return ""
	case e.encoded && !e.binary:
		return "data_base64"
	}
	return "data"
}

// binaryData validates Avro or Protobuf with k. The message indexes of a wire header may
// select any message of the file only if nothing else names the subject.
func (j *fullValidator) binaryData(k *fullValidator, c *compiledSchema, frame wire.Frame) {
	if frame.Format != wire.Bare && c.bytes.indexes != nil && (j.cloud.by != byWireHeader || c.subject() == j.event.TextOf("type")) {
		if _, err := c.bytes.message(frame.Format, frame.Payload); err != nil {
			k.add(rules.PayloadValid.At(k.start(), "%s: %v", c.schema.SchemaRef, err))
			return
		}
	}
	k.binaryRecord(c, frame.Format, frame.Payload)
}

func (j *fullValidator) dataPosition() evctl.Position {
	if j.cloud.data != nil {
		return j.position(j.cloud.data)
	}
	return j.position(j.event)
}
