package envelope

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/wire"
)

// A Validator validates events against schemas that it loaded and compiled when it was
// created. It does no I/O except in Refresh, and is safe for concurrent use.
type Validator struct {
	current atomic.Pointer[Checker]
}

// NewValidator loads every version of the subjects from the source. If no subjects are
// given, it loads all of them, and the source must be an [evctl.Lister], as those of
// FromFS and package registry/dir are. A schema that cannot be compiled is not an
// error here, but its events fail with envelope/payload-unchecked.
func NewValidator(ctx context.Context, source evctl.Source, options Options, subjects ...string) (*Validator, error) {
	if err := options.observable(); err != nil {
		return nil, err
	}
	c := NewChecker(source, options)
	if err := c.store.loadAll(ctx, subjects, nil); err != nil {
		return nil, err
	}
	v := &Validator{}
	v.current.Store(c)
	return v, nil
}

func subjectsOf(source evctl.Source) ([]string, error) {
	lister, ok := source.(evctl.Lister)
	if !ok {
		return nil, errors.New("the source cannot list its subjects: pass the subjects to NewValidator")
	}
	subjects := lister.Subjects()
	if len(subjects) == 0 {
		return nil, errors.New("the source has no subjects")
	}
	return subjects, nil
}

// MaxBytes returns the size limit in bytes. A larger event is invalid and is not
// parsed.
func (v *Validator) MaxBytes() int { return v.current.Load().options.MaxBytes }

// AcceptsCloudEvents returns Options.CloudEvents.Accept.
func (v *Validator) AcceptsCloudEvents() bool { return v.current.Load().options.CloudEvents.Accept }

// Validate validates an event as its producer. Call it with the exact bytes that go
// into the outbox, before the insert. The error is an *InvalidError, which refers to
// those bytes.
func (v *Validator) Validate(event []byte) error {
	return v.current.Load().validateAndObserve(&Role{}, event, nil)
}

// ValidateAs validates an event in the given role. It returns an error only if a
// finding has severity Error and Options.Mode is Enforce.
func (v *Validator) ValidateAs(role Role, event []byte) error {
	return v.current.Load().validateAndObserve(&role, event, nil)
}

// ValidateRecord is like ValidateAs, for the value of a Kafka record. The value may
// start with a wire header. The header argument is the value of the record header
// [wire.Header], or nil. Either must name the same schema as the event.
func (v *Validator) ValidateRecord(role Role, header, value []byte) error {
	c := v.current.Load()
	event, h := unwrap(header, value, c.options.MaxBytes)
	return c.validateAndObserve(&role, event, &h)
}

// ValidateMessage is like ValidateRecord, for a Kafka record with all its headers. If
// Options.CloudEvents accepts CloudEvents, the headers may hold the attributes of one in
// binary mode, with the prefix ce_ or ce-.
func (v *Validator) ValidateMessage(role Role, headers []Header, value []byte) error {
	c := v.current.Load()
	var schemaID []byte
	for _, h := range headers {
		if h.Key == wire.Header {
			schemaID = h.Value
		}
	}
	var b *binding
	if c.options.CloudEvents.Accept {
		b = bindingOf(headers, schemaID, value, c.options.MaxBytes)
	}
	var h wireHeader
	if b == nil || b.attributes == nil {
		value, h = unwrap(schemaID, value, c.options.MaxBytes)
	}
	h.binding = b
	return c.validateAndObserve(&role, value, &h)
}

// validateAndObserve validates an event and calls the observer. The header may be nil.
func (c *Checker) validateAndObserve(role *Role, event []byte, h *wireHeader) error {
	if c.options.Observer == nil {
		_, err := c.validate(role, event, h)
		return err
	}
	if c.skips(event) {
		return nil
	}
	start := time.Now()
	subject, err := c.validate(role, event, h)
	refused := err != nil && c.options.Mode == Enforce
	c.options.Observer(Judgement{subject, err, refused, time.Since(start)})
	if !refused {
		return nil
	}
	return err
}

// validate judges an event by the half, and returns its type if that is
// registered and was found.
func (c *Checker) validate(role *Role, event []byte, h *wireHeader) (subject string, err error) {
	if len(event) <= c.options.MaxBytes {
		var with *compiledSchema
		if role.names() {
			with, _ = c.store.schemaFor(context.Background(), role.with) // sealed: no I/O, no error
		}
		m := program.Get(event)
		var r reading
		r.begin(c.fast, m, role.reads, with, c.store)
		said := r.validate()
		by, fault := r.named, m.Fault()
		m.Free()
		switch {
		case said == valid && (h == nil || h.agreesWith(*role, by, c.store)):
			return by.subject(), nil
		case c.options.CloudEvents.Accept && h.none() && isEmptyBatch(event):
			return "", nil
		case said == invalid && !(c.options.CloudEvents.Accept && mayBeCloudEvent(event, h)):
			return by.subject(), &InvalidError{checker: c, asked: unusual(role, h), event: event, keyword: fault.Keyword, offset: fault.Offset}
		}
	}
	return c.invalid(*role, event, h)
}

// invalid judges an event and finds all faults.
func (c *Checker) invalid(role Role, event []byte, h *wireHeader) (subject string, err error) {
	r, err := c.check(context.Background(), "event", event, h, role)
	if err != nil {
		return "", err
	}
	subject = c.store.compiled[evctl.SchemaRef{Subject: r.subject}].subject()
	for _, f := range r.findings {
		if f.Severity >= evctl.Error {
			e := &InvalidError{event: event[:min(len(event), c.options.MaxBytes)]}
			e.found.Store(&r.findings)
			return subject, e
		}
	}
	return subject, nil
}

// ValidateForTopic validates a Kafka record with its headers.
func (v *Validator) ValidateForTopic(role Role, topic string, headers []Header, value []byte) error {
	return v.ValidateMessage(role, headers, value)
}
