package envelope

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/keyform"
	"github.com/evctl/evctl/envelope/rules"
)

// A recordKey is the key of a Kafka record. A nil *recordKey stands for an input that has no
// place for a key.
type recordKey struct {
	value []byte
	wrong bool // the record is an event, and the key does not spell its aggregate id
}

// compare notes whether the key spells the aggregate id.
func (k *recordKey) compare(id []byte) { k.wrong = !keyform.Spells(k.value, id) }

// compareParsed is compare for a result of the fullValidator. Only an event in the envelope
// that has no error can have a wrong key.
func (k *recordKey) compareParsed(r *result) {
	k.wrong = false
	if r.event == nil || r.plain || r.cloud != nil || r.invalid() {
		return
	}
	if id := r.event.Get("aggregate_id"); id != nil {
		k.compare([]byte(id.Text))
	}
}

// finding reports a wrong key. A key may be personal data, so the message does not quote it.
func (k *recordKey) finding(file, subject string, severity evctl.Severity) evctl.Finding {
	message := "the record's key differs from aggregate_id"
	if len(k.value) == 0 {
		message = "the record has no key"
	}
	f := rules.RecordKey.At(evctl.Position{File: file, Line: 1, Column: 1}, "%s; use aggregate_id as the key, so that an aggregate's events stay in order", message)
	f.Subject, f.Severity = subject, severity
	return f
}

// keySeverity returns the severity of a wrong key.
func (c *Checker) keySeverity() evctl.Severity {
	if severity, ok := c.options.Rules[rules.RecordKey.ID]; ok {
		return severity
	}
	return rules.RecordKey.Severity
}

// judgeKey applies the severity of a wrong key to a Validator's verdict on a record that has no error.
func (c *Checker) judgeKey(j *Judgement, key *recordKey) {
	switch severity := c.keySeverity(); severity {
	case evctl.Warning:
		j.Warnings.add(rules.RecordKey.ID)
	case evctl.Error:
		invalid := &InvalidError{}
		invalid.found.Store(&[]evctl.Finding{key.finding("event", j.Subject, severity)})
		*j = Judgement{Subject: j.Subject, Err: invalid}
	}
}

// reportKey adds the finding of a wrong key to an entry of a stream.
func (s *stream) reportKey(e *entry, subject string) {
	if severity := s.checker.keySeverity(); severity != evctl.Off {
		e.result.findings = append(e.result.findings, e.key.finding(s.Name, subject, severity))
	}
}
