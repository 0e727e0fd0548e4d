package envelope

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A storeSnapshot is a sealed copy of the schemas that a Checker has fetched, so that
// the fastValidator can look them up by bytes. It is renewed as the store grows.
type storeSnapshot struct {
	from *schemaStore
	mu   sync.Mutex
	copy *schemaStore
}

func newStoreSnapshot(c *Checker) *storeSnapshot { return &storeSnapshot{from: c.store} }

// store returns a copy that holds all that was fetched when it was called.
func (c *storeSnapshot) store() *schemaStore {
	if c.from.sealed {
		return c.from
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.from.mu.RLock()
	defer c.from.mu.RUnlock()
	if c.copy != nil && len(c.copy.absent) == len(c.from.compiled) {
		return c.copy
	}
	c.copy = c.from.snapshot()
	return c.copy
}

// snapshot returns a sealed copy. Its absent are the compiled schemas as they were
// asked for.
func (l *schemaStore) snapshot() *schemaStore {
	s := &schemaStore{semantics: l.semantics, compiled: map[evctl.SchemaRef]*compiledSchema{}, absent: map[evctl.SchemaRef]*compiledSchema{}}
	for ref, c := range l.compiled {
		own := *c
		s.absent[ref], s.compiled[ref] = &own, &own
		if ref.Registry == "" {
			ref.Registry = c.schema.Registry
			s.compiled[ref] = &own
		}
	}
	s.seal()
	s.typeIndex.Store(l.types())
	s.directory, s.named = l.directory, l.named // what was asked for once is known
	s.asksRegistry = l.asksRegistry
	return s
}

// validateBatch validates each event of a batch independently.
func (s *stream) validateBatch(ctx context.Context, b *batch) {
	known, with := s.loadedSchemas()
	m := program.Get(nil)
	defer m.Free()
	for ; b.done < len(b.entries); b.done++ {
		e := &b.entries[b.done]
		if s.JSON != nil && !s.convert(e) || known != nil && s.validateFast(m, with, known, e) {
			continue
		}
		if b.err = s.check(ctx, e); b.err != nil {
			return
		}
		if known == nil && !s.checker.store.empty() {
			known, with = s.loadedSchemas()
		}
	}
}

// loadedSchemas returns the schemas fetched so far, and the reader's schema if it
// names one. It returns nil while the fastValidator cannot use them.
func (s *stream) loadedSchemas() (known *schemaStore, with *compiledSchema) {
	known, role := s.compiled.store(), s.checker.options.Role
	if role.names() {
		with = known.compiled[known.resolve(role.with)]
	}
	if len(known.compiled) == 0 || role.names() && with == nil {
		return nil, nil
	}
	return known, with
}

// convert makes an event of a record, or reports why it is none.
func (s *stream) convert(e *entry) bool {
	text, err := s.JSON(e.Text)
	if err != nil {
		j := &fullValidator{options: s.checker.options, file: s.Name}
		j.add(rules.EventJSON.At(evctl.Position{File: s.Name, Line: 1, Column: 1}, "cannot read the event: %v", err))
		e.result = j.result
		return false
	}
	e.Text, e.Size = text, len(text)
	return true
}

// validateFast accepts a valid event from its bytes. It returns false if the event is
// invalid or needs the fullValidator.
func (s *stream) validateFast(m *program.Machine, with *compiledSchema, known *schemaStore, e *entry) bool {
	if e.Size > s.checker.options.MaxBytes {
		return false
	}
	m.Reset(e.Text)
	role := &s.checker.options.Role
	var r reading
	r.begin(s.checker.fast, m, role.reads, with, known)
	if r.validate() != valid || r.warned || e.header != nil && !e.header.agreesWith(role, r.named, known, e.Text) {
		return false
	}
	if !s.Quarantine.empty() && s.Quarantine.watches(r.said(eventID)) { // stream.watch needs the parsed event
		return false
	}
	if e.keyed {
		if e.key.compare(r.said(aggregateID)); e.key.wrong {
			s.reportKey(e, string(r.said(eventType)))
		}
	}
	if e.result.ref = r.named.schema.SchemaRef; with != nil {
		e.result.ref = evctl.SchemaRef{Subject: with.subject(), Version: int(r.number(schemaVersion))}
	}
	if e.result.usedSchema = r.usedSchema; s.Times {
		e.occurred = timeOf(r.written(occurredAt))
	}
	if s.Unordered {
		return true
	}
	var located bool
	if e.stamp.Content, located = s.archive.locate(&e.frame); !located {
		e.stamp.Content = r.content()
	}
	r.stamp(&e.stamp, e.Line)
	e.stamped = true
	return true
}

// stamp sets what stampOf tells of a valid event, but for the content.
func (r *reading) stamp(s *ordering.Stamp, line int) {
	s.ID = ordering.Digest{}.And(r.secret, r.said(eventID))
	s.Aggregate = ordering.Digest{}.And(r.secret, r.said(aggregateType))
	s.Aggregate = s.Aggregate.And(r.secret, r.said(aggregateID))
	s.Epoch, s.Version, s.Line = 1, r.number(aggregateVersion), line
	if r.seen&(1<<writerEpoch) != 0 {
		s.Epoch = r.number(writerEpoch)
	}
}

// timeOf reads a time as RFC 3339 writes it, with any offset; the zero time if it
// is none.
func timeOf(text []byte) time.Time {
	t, err := time.Parse(time.RFC3339, string(text))
	if err != nil {
		return time.Time{}
	}
	return t.UTC()
}

// check judges any event, and words its faults.
func (s *stream) check(ctx context.Context, e *entry) (err error) {
	c := s.checker
	if e.Size > c.options.MaxBytes && e.header == nil { // the text may be cut short
		j := &fullValidator{options: c.options, file: s.Name}
		j.oversized(e.Size)
		e.result = j.result
		return nil
	}
	if e.result, err = cmp.Or(e.reader, &s.reader).check(ctx, s.Name, e.Text, e.header); err != nil {
		return err
	}
	if e.keyed {
		if e.key.compareParsed(&e.result); e.key.wrong {
			s.reportKey(e, e.result.subject)
		}
	}
	if e.result.cloud != nil {
		s.stampCloudEvent(e)
		return nil
	}
	if e.result.event != nil {
		if at := e.result.event.Get("occurred_at"); s.Times && at != nil && at.Kind == jsondoc.String {
			e.occurred = timeOf([]byte(at.Text))
		}
		e.stamp, e.stamped = stampOf(e.result.event, e.Text, e.Line)
	}
	return nil
}
