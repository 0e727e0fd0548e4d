package envelope

import (
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
)

// A Mode selects what a Validator does with an invalid event.
type Mode int

// The modes. To add validation to a running service, start with Observe, and switch to
// Enforce once no invalid events are reported.
const (
	Enforce Mode = iota // return an error
	Observe             // report it to Options.Observer, and return nil
	Sample              // like Observe, but validate only the fraction Options.Rate of the events
)

// A Judgement is the result of validating one event.
type Judgement struct {
	Subject string        // the subject of the event type or of a plain record, if it is registered; safe to use as a metric label
	Err     error         // an *InvalidError, or nil
	Refused bool          // Err was returned to the caller
	Elapsed time.Duration // time taken to validate the event

	// Unchecked means that the event has no error, but its payload or schema id could not be
	// checked. The rule that reports this is a warning.
	Unchecked bool
	// Exempt means that the record is Unchecked by design: it is a dead letter, or
	// TopicOptions.Unchecked applies.
	Exempt bool
	// Warnings is empty for an invalid event.
	Warnings Warnings
}

// Rule returns the id of the first rule that the event violates, or "" if it is valid.
func (j Judgement) Rule() string {
	var invalid *InvalidError
	if !errors.As(j.Err, &invalid) {
		return ""
	}
	rule, _ := invalid.First()
	return rule
}

// Result returns "valid", "unchecked", "refused", or "observed" (invalid, but not rejected).
func (j Judgement) Result() string {
	switch {
	case j.Unchecked:
		return "unchecked"
	case j.Err == nil:
		return "valid"
	case j.Refused:
		return "refused"
	}
	return "observed"
}

// observable reports what makes the options' mode none.
func (o Options) observable() error {
	switch {
	case o.Mode < Enforce || o.Mode > Sample:
		return fmt.Errorf("unknown mode %d", o.Mode)
	case o.Mode != Enforce && o.Observer == nil:
		return errors.New("the modes Observe and Sample require Options.Observer")
	case o.Mode == Sample && !(o.Rate > 0 && o.Rate <= 1):
		return fmt.Errorf("the sampling rate is %v, want greater than 0 and at most 1", o.Rate)
	}
	return nil
}

// skips reports whether a sample leaves the record out. Only a JSON event is left out,
// since other records have no id or must be decoded to find it.
func (c *Checker) skips(schemaID, value []byte) bool {
	if c.options.Mode != Sample || len(value) > c.options.MaxBytes {
		return false
	}
	frame, _ := splitRecord(schemaID, value, c.options.MaxBytes)
	id, ok := c.fast.textOf(frame.Payload, eventID)
	return ok && share(id) >= c.options.Rate
}

// typeOf returns the type of an invalid record if the type is registered, or else "".
func (r *recordReader) typeOf(schemaID, value []byte) string {
	frame, _ := splitRecord(schemaID, value, r.options.MaxBytes)
	name, _ := r.fast.textOf(frame.Payload, eventType)
	c := r.loadedSchema(&frame.Name)
	if c != nil && c.bytes != nil && name == nil {
		selected, data, err := c.bytes.behind(frame.Format, frame.Payload)
		if err == nil && r.eventCodec(selected) != nil {
			fields := r.eventCodec(selected).scan(data)
			name = fields.text(data, eventType)
		}
	}
	if len(name) == 0 {
		return c.subject()
	}
	return r.store.registered(string(name))
}

// registered returns the subject of a type if a Validator's source has it, or else "".
func (l *schemaStore) registered(name string) string {
	subject := l.types().Subject(name)
	if l.compiled[evctl.SchemaRef{Subject: subject}] == nil && l.loaded.unread[subject] == nil {
		return ""
	}
	return subject
}

// share maps an event id to a number from 0 to below 1, the same in every
// process: the upper 53 bits of its FNV-1a hash of 64 bits.
func share(id []byte) float64 {
	hash := uint64(14695981039346656037)
	for _, c := range id {
		hash = (hash ^ uint64(c)) * 1099511628211
	}
	return float64(hash>>11) / (1 << 53)
}

// textOf finds a string field without a look at what follows it. It is not there
// if what stands before it is no JSON.
func (p *fastValidator) textOf(event []byte, field int) (text []byte, ok bool) {
	m := program.Get(event)
	defer m.Free()
	i := m.Space(0)
	if m.Byte(i) != '{' {
		return nil, false
	}
	i = m.Space(i + 1)
	for more := m.Byte(i) == '"'; more; {
		at, value := m.Name(p.fields, i, eventID)
		if value < 0 {
			return nil, false
		}
		if at == field {
			said, end := m.Text(value)
			if end < 0 {
				return nil, false
			}
			return event[value+1:][:len(said)], len(said) == end-value-2 // one with escapes is no id or type
		}
		if i = m.PassOver(value, 1); i < 0 {
			return nil, false
		}
		if i, more = m.Separator(i); i < 0 {
			return nil, false
		}
	}
	return nil, false
}
