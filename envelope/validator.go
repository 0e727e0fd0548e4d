package envelope

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// A Validator validates records against schemas that it loaded and compiled when it was
// created. It does no I/O except in a refresh and under Options.FetchTimeout, and is safe
// for concurrent use.
//
// A valid event is checked in one pass over its bytes, without allocating. Members may come in any
// order, but the schema's order is fastest. These cases are slower:
//
//   - Parts of a schema such as unevaluatedItems, dynamic references and look-arounds use a
//     general-purpose validator.
//   - An event that violates a rule set to warning or off may have to be parsed.
//   - CloudEvents, compressed records and events whose type is the subject of the whole event's
//     schema are parsed or copied first. So is a Protobuf event whose nested payload has a JSON
//     Schema.
//   - Asserted formats allocate, except for the usual spellings of dates, times, durations, UUIDs,
//     IPv4 addresses, host names, e-mail addresses and URIs.
type Validator struct {
	current  atomic.Pointer[Checker]
	updating sync.Mutex // held while current is replaced

	initial *initialSource
	fetches *fetchLimiter

	warningLogs [watchedCount]warningLog
	unchecked   *topicLog
}

// MaxBytes returns the size limit in bytes. A larger event is invalid and is not
// parsed.
func (v *Validator) MaxBytes() int { return v.current.Load().options.MaxBytes }

// AcceptsCloudEvents returns Options.CloudEvents.Accept.
func (v *Validator) AcceptsCloudEvents() bool { return v.current.Load().options.CloudEvents.Accept }

// Validate validates an event as its producer. Call it with the exact bytes that go
// into the outbox, before the insert. The error is an *InvalidError, which refers to
// those bytes. Options.Topics does not apply, so the envelope is always required.
func (v *Validator) Validate(event []byte) error {
	c := v.current.Load()
	r := recordReader{Checker: c, rule: &c.topics.unlisted} // eventReader would copy a Role, which costs 5% of a small event
	return v.validateAndObserve(&r, "", nil, nil, nil, event)
}

// ValidateAs validates an event in the given role. It returns an error only if a
// finding has severity Error and Options.Mode is Enforce.
func (v *Validator) ValidateAs(role Role, event []byte) error {
	r := v.current.Load().eventReader(role)
	return v.validateAndObserve(&r, "", nil, nil, nil, event)
}

// ValidateKafkaRecord validates a Kafka record as its serializers wrote it: an event in JSON,
// Avro or Protobuf, or a CloudEvent if the options accept those. Options.Topics says whether the
// topic also allows plain records and tombstones.
//
// The key of an event in the envelope must be its aggregate id. Another key, or a nil key, is a
// warning of the rule envelope/record-key: it is logged and counted, and the record is refused
// only if Options.Rules makes the rule an error.
func (v *Validator) ValidateKafkaRecord(role Role, topic string, key []byte, headers []Header, value []byte) error {
	r := v.current.Load().topicReader(role, topic)
	return v.validateAndObserve(&r, topic, &recordKey{value: key}, headers, schemaIDOf(headers), value)
}

// ValidateForTopic is ValidateKafkaRecord for an input that has no place for a key, such as
// the body of an HTTP request.
func (v *Validator) ValidateForTopic(role Role, topic string, headers []Header, value []byte) error {
	r := v.current.Load().topicReader(role, topic)
	return v.validateAndObserve(&r, topic, nil, headers, schemaIDOf(headers), value)
}

// schemaIDOf returns the last record header [wire.Header], or nil.
func schemaIDOf(headers []Header) (schemaID []byte) {
	for _, h := range headers {
		if h.Key == wire.Header {
			schemaID = h.Value
		}
	}
	return schemaID
}

// ValidateMessage is ValidateForTopic for a record whose topic is not known.
func (v *Validator) ValidateMessage(role Role, headers []Header, value []byte) error {
	return v.ValidateForTopic(role, "", headers, value)
}

// ValidateRecord is like ValidateMessage. The header argument is the value of the record
// header [wire.Header], or nil.
func (v *Validator) ValidateRecord(role Role, header, value []byte) error {
	r := v.current.Load().topicReader(role, "")
	return v.validateAndObserve(&r, "", nil, nil, header, value)
}

func (v *Validator) validateAndObserve(r *recordReader, topic string, key *recordKey, headers []Header, schemaID, value []byte) error {
	var j Judgement
	if r.options.Observer == nil {
		v.validate(&j, r, topic, key, headers, schemaID, value)
		return j.Err
	}
	if r.skips(schemaID, value) {
		return nil
	}
	start := time.Now()
	v.validate(&j, r, topic, key, headers, schemaID, value)
	if j.Subject == "" && !j.Exempt {
		j.Subject = r.typeOf(schemaID, value)
	}
	j.Refused = j.Err != nil && r.options.Mode == Enforce
	j.Elapsed = time.Since(start)
	r.options.Observer(j)
	if !j.Refused {
		return nil
	}
	return j.Err
}

// validate sets the verdict in j, and the subject if validation finds it. It logs the warnings.
func (v *Validator) validate(j *Judgement, r *recordReader, topic string, key *recordKey, headers []Header, schemaID, value []byte) {
	isDeadLetter := len(headers) > 0 && r.isDeadLetter(topic, headers)
	if isDeadLetter || r.rule.takesAll || r.rule.unchecked && r.isPlainlyNoEvent(headers, schemaID, value) {
		if j.Unchecked, j.Exempt = true, true; !isDeadLetter {
			v.logUnchecked(r, topic)
		}
		return
	}
	c, invalid := r.validateFast(key, headers, schemaID, value)
	for i, first := 0, r.rule; c == nil && i < len(first.others); i++ {
		r.rule = first.others[i]
		c, invalid = r.validateFast(key, headers, schemaID, value)
		r.rule = first
	}
	j.Subject = c.subject()
	switch {
	case invalid != nil:
		j.Err = invalid
	case c == nil:
		if *j = v.validateInFull(r, key, headers, schemaID, value); j.Exempt {
			v.logUnchecked(r, topic)
		}
	case r.warnsOfID:
		j.Warnings.add(rules.HeaderKnown.ID)
	}
	if key != nil && key.wrong && j.Err == nil {
		r.judgeKey(j, key)
	}
	if j.Warnings != (Warnings{}) {
		v.logWarnings(j, r.breach)
	}
}

// validateInFull finds all faults. If the record fails for lack of a schema, it fetches the
// schema as far as the options allow, and tries again.
func (v *Validator) validateInFull(r *recordReader, key *recordKey, headers []Header, schemaID, value []byte) Judgement {
	deadline := time.Now().Add(r.options.FetchTimeout)
	var tried []schemaKey
	for {
		ctx, demand := newDemand()
		found, text, err := r.read(ctx, key, headers, schemaID, value)
		if err != nil {
			return Judgement{Err: err}
		}
		if missing, ok := v.nextFetch(r, &found, demand, tried); ok {
			tried = append(tried, missing)
			if v.fetches.stalled.Load() && r.passesInOutage(&found) {
				deadline = time.Now().Add(min(time.Until(deadline), outageWait))
			}
			err := v.awaitFetch(missing, deadline, found.fails())
			if err == nil {
				r.Checker = v.current.Load()
				continue
			}
			found = r.inOutage(found, err)
		}
		subject := cmp.Or(found.usedSchema.subject(), r.store.registered(found.ref.Subject))
		if !found.fails() {
			r.breach = found.breach
			return Judgement{Subject: subject, Unchecked: found.unchecked, Exempt: found.exempt, Warnings: warningsOf(found.findings)}
		}
		invalid := &InvalidError{event: text[:min(len(text), r.options.MaxBytes)]}
		invalid.found.Store(new(found.findings))
		return Judgement{Subject: subject, Err: invalid}
	}
}

// read opens and checks a record of a Validator, and compares its key. It also returns the text
// that positions refer to. The store is sealed, so there is no I/O.
func (r *recordReader) read(ctx context.Context, key *recordKey, headers []Header, schemaID, value []byte) (_ result, text []byte, err error) {
	text, h, err := r.open(ctx, headers, schemaID, value)
	switch {
	case err != nil:
		return result{}, nil, err
	case h == nil && r.options.CloudEvents.Accept && !r.rule.plain && isEmptyBatch(text):
		return result{}, text, nil
	case h != nil && h.decoded != nil:
		if c, _ := r.fastEnvelope(key, nil, text, h); c != nil {
			return result{usedSchema: c}, text, nil
		}
	}
	found, err := r.check(ctx, "event", text, h)
	r.exempt(&found, text, h)
	if key != nil {
		key.compareParsed(&found)
	}
	return found, text, err
}

// fails reports whether a Validator refuses the record.
func (r *result) fails() bool {
	return slices.ContainsFunc(r.findings, func(f evctl.Finding) bool { return f.Severity >= evctl.Error })
}
