package envelope

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// checkData validates a CloudEvent against each schema as a plain record is validated,
// and moves the findings to the event. The frame holds the data.
func (j *fullValidator) checkData(schemas []*compiledSchema, frame wire.Frame) {
	d := dataCheck{fullValidator: j, frame: frame, text: frame.Payload, contentType: j.event.TextOf("datacontenttype")}
	if frame.Format != wire.Bare { // the wire header tells the format
		d.contentType = ""
	}
	for _, c := range schemas {
		if c.unbundled {
			j.unbundled, j.unbundledData = c, frame.Payload
		}
		whole, alone := d.readings(c)
		if whole {
			d.wholeEvent(c)
		}
		if alone {
			d.dataAlone(c)
		}
	}
	if !d.seen && len(d.text) > 0 {
		k, reason := d.newPayloadValidator(), errors.New("the schema describes a whole CloudEvent, but not its data")
		if schemas[0].declares("data") {
			reason = d.wrongType(schemas[0])
		}
		k.recordNotChecked(schemas[0].schema.SchemaRef, reason)
		d.mergeFindings(k, "/data", false)
	}
}

// A dataCheck is the state of checkData.
type dataCheck struct {
	*fullValidator
	frame       wire.Frame
	contentType string
	text        []byte // the data; empty if there is none
	seen        bool   // a schema was applied to the data, or a finding says why not
}

// newPayloadValidator returns an empty validator. Pass it to mergeFindings afterwards.
func (d *dataCheck) newPayloadValidator() *fullValidator {
	return &fullValidator{options: d.options, role: d.role, file: d.file}
}

// mergeFindings moves the findings of k to a path of the event. located means that they have their
// positions in the event.
func (d *dataCheck) mergeFindings(k *fullValidator, path string, located bool) {
	d.unchecked = d.unchecked || k.unchecked
	for _, f := range k.findings {
		if f.Path = path + strings.TrimPrefix(f.Path, "/payload"); !located {
			f.Position = d.dataPosition()
		}
		d.findings = append(d.findings, f)
	}
}

// readings tells whether a schema applies to the whole event and to the data alone. A
// schema that may be of either applies to both if it would check no member of the data.
func (d *dataCheck) readings(c *compiledSchema) (whole, alone bool) {
	if c.err != nil || !c.declares("data") && !c.declares("specversion") {
		return false, true
	}
	data := cmp.Or(d.cloud.data, &jsondoc.Node{})
	if d.cloud.encoded {
		if doc, err := jsondoc.Parse("", d.text); err == nil {
			data = doc.Root
		}
	}
	if c.describesEvent(data, d.cloud.binary) {
		return true, false
	}
	return !slices.ContainsFunc(data.Members, func(m jsondoc.Member) bool { return c.declares(m.Name) }), true
}

func (d *dataCheck) wrongType(c *compiledSchema) error {
	return fmt.Errorf("datacontenttype is %s, but the schema's format is %s", quote(d.contentType), c.schema.Format)
}

// excludes reports whether a content type rules out data in a format. Avro and Protobuf
// have no standard media type, so any binary type may be theirs.
func excludes(contentType string, format evctl.Format) bool {
	name, other := mediaType(contentType), "avro"
	switch format {
	case evctl.JSON:
		return !isJSONType(name)
	case evctl.Avro:
		other = "protobuf"
	}
	return name != "" && isJSONType(name) || strings.HasPrefix(name, "text/") || strings.HasSuffix(name, "xml") || strings.HasSuffix(name, other)
}

// dataAlone applies a schema to the data.
func (d *dataCheck) dataAlone(c *compiledSchema) {
	e, ref, k, located := d.cloud, c.schema.SchemaRef, d.newPayloadValidator(), false
	d.usedSchema = c
	switch d.seen = true; {
	case c.err != nil:
		k.recordNotChecked(ref, c.err)
	case c.bytes != nil && !e.encoded && e.data != nil:
		k.recordNotChecked(ref, errors.New("the schema is "+string(c.schema.Format)+"; put the serialized bytes into data_base64"))
	case excludes(d.contentType, c.schema.Format):
		k.recordNotChecked(ref, d.wrongType(c))
	case c.bytes != nil:
		d.binaryData(k, c, d.frame)
	case len(d.text) == 0:
		if !c.accepts(d.role, []byte("null")) {
			k.add(rules.PayloadValid.At(k.start(), "%s: the event has no data, but the schema does not allow null", ref))
		}
	case e.encoded:
		located = e.binary
		k.jsonRecord(c, d.text)
	case !c.accepts(d.role, d.text):
		k.doc, located = d.doc, true
		k.jsonPayload(c, e.data)
	}
	d.mergeFindings(k, "/data", located)
}

// wholeEvent applies a schema to the event in structured mode, with JSON bytes decoded
// into data. It leaves out data and a content-type header that the schema does not declare.
func (d *dataCheck) wholeEvent(c *compiledSchema) {
	e, k := d.cloud, d.newPayloadValidator()
	withData := len(d.text) > 0 && c.declares("data") && (!e.encoded || isJSONType(d.contentType))
	d.whole, d.seen = true, d.seen || withData
	if !e.encoded && (withData || e.data == nil) {
		k.doc = d.doc
		k.jsonPayload(c, d.event)
		d.mergeFindings(k, "", true)
		return
	}
	var members [][]byte
	if withData {
		if parser := d.newPayloadValidator(); !parser.parseValue(d.text) {
			d.mergeFindings(parser, "/data", e.binary)
			return
		}
		members = append(members, slices.Concat([]byte(`"data":`), d.text))
	}
	for _, m := range d.event.Members {
		optional := isDataMember(m.Name) || e.binary && m.Name == "datacontenttype"
		if !(withData && isDataMember(m.Name)) && (!optional || c.declares(m.Name)) {
			members = append(members, slices.Concat(jsondoc.AppendString(nil, m.Name), []byte(":"), d.doc.Text[m.Value.Start:m.Value.End]))
		}
	}
	k.jsonRecord(c, slices.Concat([]byte("{"), bytes.Join(members, []byte(",")), []byte("}")))
	d.mergeFindings(k, "", false)
}

// binaryData validates Avro or Protobuf with k. The message indexes of a wire header may
// select any message of the file only if nothing else names the subject.
func (j *fullValidator) binaryData(k *fullValidator, c *compiledSchema, frame wire.Frame) {
	if frame.Format != wire.Bare && c.bytes.indexes != nil && (j.cloud.by != byWireHeader || c.subject() == j.types.Subject(j.event.TextOf("type"))) {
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
