package envelope

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/framing"
	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// ReadStream validates every event in r, which holds NDJSON, indented documents or
// JSON arrays of events. Each event is checked on its own and against earlier events.
// Findings are passed to report in input order, with name as their file name. An error
// means that reading or fetching a schema failed, or that ctx is done; the summary
// then covers the events so far.
//
// Memory is bounded by a few events of at most Options.MaxBytes per worker, one entry
// for each of Options.Aggregates aggregates, and the last Options.Window events. The
// summary counts the events that these limits affect.
func (c *Checker) ReadStream(ctx context.Context, name string, r io.Reader, report func(evctl.Finding)) (Summary, error) {
	return c.Read(ctx, Stream{Name: name, Reader: r}, report)
}

// A Stream is the input and the settings of Checker.Read.
type Stream struct {
	Name   string    // file name for positions
	Reader io.Reader // input, as for ReadStream

	// Stored, if set, holds the same bytes as Reader at the same offsets, as an
	// uncompressed file does. Events are then not hashed: when an id repeats, the earlier
	// event is reread. Bytes already read must not change during the run.
	Stored io.ReaderAt

	// Records, if set, is used instead of Reader. It returns one event per call, then
	// io.EOF.
	Records func() (Record, error)
	// Place, if set, maps a line number to the position to report, instead of that line of
	// Name.
	Place func(line int) (name string, first int)

	Workers   int   // goroutines that validate; 0 means one per CPU
	From      int64 // skip events that start before this byte offset
	Limit     int   // maximum number of events to validate; 0 means all
	Sample    int   // validate one event in N, without ordering checks; 0 and 1 mean all
	Unordered bool  // skip the ordering checks
	FailFast  bool  // stop at the first invalid event
	// Seen, if set, is called for each event, before its findings are reported.
	Seen  func(Judged)
	Times bool // set Judged.Occurred for Seen
	// Framed means that records may have a wire header; see [wire.ParseRecord]. The header
	// must name the same schema as the event.
	Framed bool
	// Plain means that records may lack the envelope. Such a record is validated against
	// the schema that its wire header names, or else against Subject, and has no ordering
	// checks. If neither is known, it has the one finding envelope/not-an-event.
	Plain   bool
	Subject evctl.SchemaRef // with Plain; version 0 means the latest
	// Topic, if set, is the topic of the records. Its entry in Options.Topics replaces
	// Plain, unless Subject is set. Tombstones are skipped, unless that entry refuses them.
	Topic string
	// Decode, if set, replaces the decoding of Avro and Protobuf events. It returns a function that
	// converts a value written with the schema to JSON, or nil if the schema does not
	// describe an event. With Plain, errors.ErrUnsupported from that function means that
	// the value is a plain record.
	Decode func(schema *evctl.Schema) (func(behind wire.Format, value []byte) ([]byte, error), error)
	// JSON, if set, is called by the workers to convert a record's text to a JSON event.
	// An error makes the event invalid.
	JSON func(record []byte) ([]byte, error)
	// Quarantine, if set, names the quarantined events. Sighted, if set, is called for each
	// of them and for each correction, so that the caller can compare the two across streams.
	Quarantine *Quarantine
	Sighted    func(Sighting)
	// Partitions, if set, is shared with the streams of the topic's other partitions.
	Partitions *Partitions
	// Progress, if set, is called periodically and at the end, with the counts so far and
	// the offset at which the last validated event ends.
	Progress func(sum Summary, offset int64)
}

// A Record is one event of a stream.
type Record struct {
	Text    []byte   // valid until the next record is read; with Stream.Framed, may start with a wire header
	Header  []byte   // the record header [wire.Header], nil if there is none; with Stream.Framed
	Headers []Header // all record headers, which may hold a CloudEvent's attributes; with Stream.Framed
	Line    int      // of its first byte, from 1
	Offset  int64    // in the stream
	Next    int64    // offset of the next record; 0 means directly after Text
	Last    bool     // the next record is not available yet, so validate this one without waiting

	// Keyed means that the input has a place for keys, so that a nil Key is a missing key. The key
	// of an event is then compared with its aggregate id.
	Keyed bool
	Key   []byte // valid until the next record is read

	Time time.Time // when the record was stored, if that is known; only [Checker.Compare] uses it

	// Outside means that the record is not selected: it is neither reported nor counted, and
	// only advances the version of its aggregate, so that it leaves no gap.
	Outside bool
	// Unplaced means that the record's place among those around it is unknown. Its version may
	// then leave a gap or come late, and its epoch may be an earlier one.
	Unplaced bool
	// Origin, if set, names the record of which this one is a dead letter. The findings
	// name it too, and the event has no ordering checks.
	Origin string
	Topic  string // if set, selects the entry of Options.Topics for the value, in place of Stream.Topic
}

// Split splits r into events as ReadStream does. The returned function yields one
// event per call, then io.EOF. Record.Next is the offset at which the event's text
// ends. An event larger than maxBytes is truncated. Other errors report a malformed
// JSON array or a failed read.
func Split(r io.Reader, maxBytes int) func() (Record, error) {
	f := framing.New(r, maxBytes)
	return func() (Record, error) {
		fr, err := f.Next()
		return Record{Text: fr.Text, Line: fr.Line, Offset: fr.Offset, Next: fr.Offset + int64(fr.Size), Last: fr.Pause}, err
	}
}

// Judged describes a validated event.
type Judged struct {
	Ref      evctl.SchemaRef // the valid parts of the ref that the event names
	Invalid  bool
	Findings []evctl.Finding
	Occurred time.Time // with Stream.Times, if occurred_at is in RFC 3339 format
}

// Read validates a stream as ReadStream does.
func (c *Checker) Read(ctx context.Context, in Stream, report func(evctl.Finding)) (Summary, error) {
	in.Unordered = in.Unordered || in.Sample > 1
	if c.topics.err != nil {
		return Summary{}, c.topics.err
	}
	s := c.newStream(in)
	s.report = report
	s.history = ordering.NewHistory(c.options.Window, c.options.Aggregates)
	s.compiled = newStoreSnapshot(c)
	s.claims, s.corrected = map[claim]bool{}, map[ordering.Digest]bool{}
	next, swap := func(e *entry) error { return s.keyedRecord(ctx, e) }, func(spare []byte) []byte { return spare }
	if in.Records == nil {
		f := framing.New(in.Reader, c.options.MaxBytes)
		f.Lends = true
		if in.JSON == nil {
			s.archive.file = in.Stored
		}
		next, swap = func(e *entry) error { return f.Read(&e.Frame) }, f.Swap
	}
	err := s.run(ctx, next, swap)
	s.summary.Tombstones = s.tombstones
	s.summary.Aggregates = s.history.Aggregates()
	s.summary.Window, s.summary.Forgotten = c.options.Window, s.history.Forgotten()
	if s.Partitions != nil {
		s.Partitions.add(s)
	} else {
		s.endGaps()
	}
	return s.summary, err
}

// A stream is one run of Read.
type stream struct {
	Stream
	checker  *Checker
	report   func(evctl.Finding)
	history  *ordering.History
	archive  archive
	compiled *storeSnapshot
	reader   recordReader

	_       [128]byte // workers read what is above; no line of the cache has that and what each event changes
	summary Summary
	offset  int64             // where the last event ends
	vacuous []evctl.SchemaRef // see warnVacuous
	claims  map[claim]bool
	waiting []waitingGap

	tombstones int // counted by the reading goroutine, so apart from summary

	corrected map[ordering.Digest]bool // aggregates; see onlyCorrected
}

func (c *Checker) newStream(in Stream) *stream {
	reader := c.topicReader(c.options.Role, in.Topic)
	reader.rule = c.streamRule(&in, in.Topic)
	if in.Decode != nil {
		reader.custom = &customDecoders{create: in.Decode, bySchema: map[*evctl.Schema]decoder{}}
	}
	return &stream{Stream: in, checker: c, reader: reader}
}

// streamRule returns the rule for a stream's records of a topic, which may be empty.
func (c *Checker) streamRule(in *Stream, topic string) *topicRule {
	rule := c.topics.find(topic)
	if topic == "" || !rule.declared || rule.unchecked || in.Subject.Subject != "" {
		if rule = (&topicRule{plain: in.Plain, tombstones: true}); in.Plain {
			rule.subject = in.Subject
		}
	}
	for _, rule := range append([]*topicRule{rule}, rule.others...) {
		c.store.streamSubjects.LoadOrStore(rule.subject.Subject, true)
	}
	return rule
}

// keyedRecord reads the next of Records, with its key, into an entry.
func (s *stream) keyedRecord(ctx context.Context, e *entry) error {
	r, err := s.record(ctx, &e.frame)
	e.key, e.keyed = recordKey{value: r.Key}, r.Keyed
	return err
}

// record reads the next of Records into a frame, and returns that record.
func (s *stream) record(ctx context.Context, f *frame) (Record, error) {
	r, err := s.Records()
	for err == nil && s.skips(r) {
		if !r.Outside {
			s.tombstones++
		}
		r, err = s.Records()
	}
	*f = frame{
		Frame: framing.Frame{Text: r.Text, Line: r.Line, Offset: r.Offset, Pause: r.Last},
		next:  r.Next, outside: r.Outside, unplaced: r.Unplaced, origin: r.Origin,
	}
	if r.Topic != "" {
		f.reader = s.reader.withRule(s.checker.streamRule(&s.Stream, r.Topic))
	}
	if err == nil && s.Framed {
		f.Text, f.header, err = cmp.Or(f.reader, &s.reader).open(ctx, r.Headers, r.Header, r.Text)
	}
	f.Size = len(f.Text)
	return r, err
}

// skips reports whether a record is a tombstone that its topic allows.
func (s *stream) skips(r Record) bool {
	return r.Text == nil && s.reader.hasTopic && s.reader.rule.tombstones && !r.IsBinaryCloudEvent()
}

// at returns where a position in a frame stands.
func (s *stream) at(p evctl.Position, f frame) evctl.Position {
	line := f.Line
	if s.Place != nil {
		p.File, line = s.Place(line)
	}
	if p.Line == 1 {
		p.Column += f.Column
	}
	if p.EndLine == 1 {
		p.EndColumn += f.Column
	}
	shift(&p, line)
	return p
}

// event takes the next event into account, which was judged alone. The error
// means that it could not be compared with an earlier one.
func (s *stream) event(e *entry) error {
	r := &e.result
	if r.batch != nil {
		return s.batchedEvents(e)
	}
	s.takeStub(e)
	w := s.watch(e)
	ordered := !s.Unordered && !e.result.plain && e.origin == ""
	if e.outside {
		if s.offset = e.end(); ordered && e.stamped && s.history.Tracks(e.stamp.Aggregate) {
			s.history.Add(&e.stamp, func(ordering.Content) bool { return true })
		}
		return nil
	}
	for i := range r.findings {
		r.findings[i].Position = s.at(r.findings[i].Position, e.frame)
		if e.origin != "" {
			r.findings[i].Message += "; a dead letter of " + e.origin
		}
	}
	if e.result.plain && !r.unchecked {
		s.summary.Plain++
	}
	rel, due := ordering.Next, int64(0)
	if ordered {
		if rel, due = s.order(e, w); s.archive.err != nil {
			return s.archive.err
		}
	}
	switch {
	case r.stub:
		s.summary.Stubs++
	case w.listed:
		s.summary.Quarantined++
		r.excuse()
	case w.correction:
		s.summary.Corrections++
	}
	if s.offset = e.end(); rel != ordering.Gap || !s.await(e, due) {
		s.account(e)
	}
	return nil
}

// account counts an event and reports its findings.
func (s *stream) account(e *entry) {
	r := &e.result
	s.count(r)
	if s.Seen != nil {
		s.Seen(Judged{r.ref, r.invalid(), r.findings, e.occurred})
	}
	for _, finding := range r.findings {
		s.report(finding)
	}
}

// shift moves a position in a frame to where the frame stands.
func shift(p *evctl.Position, line int) {
	if p.Line > 0 {
		p.Line += line - 1
	}
	if p.EndLine > 0 {
		p.EndLine += line - 1
	}
}

// warnVacuous reports, once in a stream, a schema that accepts every payload.
func (s *stream) warnVacuous(c *compiledSchema) {
	if c == nil || c.vacuous == nil || slices.Contains(s.vacuous, c.schema.SchemaRef) {
		return
	}
	s.vacuous = append(s.vacuous, c.schema.SchemaRef)
	f := rules.NothingChecked.At(evctl.Position{File: s.Name}, "%s: %v", c.schema.SchemaRef, c.vacuous)
	f.Key = c.schema.SchemaRef.String()
	j := fullValidator{options: s.checker.options}
	j.add(f)
	for _, f := range j.findings {
		s.report(f)
	}
}

func (s *stream) count(r *result) {
	s.warnVacuous(r.usedSchema)
	s.summary.Events++
	if r.cloud != nil || r.whole {
		s.summary.CloudEvents.count(r)
	}
	if r.unregistered {
		s.summary.Unregistered++
	}
	switch {
	case r.invalid():
		s.summary.Invalid++
	case r.unchecked:
		s.summary.Unchecked++
	default:
		s.summary.Valid++
	}
}
