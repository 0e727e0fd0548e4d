package envelope

import "github.com/evctl/evctl/internal/syntax/jsondoc"

// A Form is what a record is meant as, whether or not it is valid. It says which of the record's ids is its own.
type Form int

// The forms.
const (
	FormUnknown    Form = iota // plain data, a batch, or too faulty to tell
	FormEnvelope               // the id is the member event_id
	FormStructured             // a CloudEvent whose id is the member id
	FormBinary                 // a CloudEvent whose id is the header ce_id
)

// Form tells the record's form as a stream does that accepts CloudEvents.
func (r Record) Form() Form {
	h := wireHeader{binding: bindingOf(r.Headers, r.Header, r.Text, jsondoc.MaxBytes)}
	if h.isBinary() {
		return FormBinary
	}
	text := unwrap(r.Header, r.Text, jsondoc.MaxBytes)
	switch doc, err := jsondoc.Parse("", text); {
	case err != nil:
	case hasEnvelope(doc.Root):
		return FormEnvelope
	case isCloudEvent(doc.Root, &h):
		return FormStructured
	}
	return FormUnknown
}
