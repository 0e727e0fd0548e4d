package envelope

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/schema/guid"
)

// A Quarantine tells streams which events are known to be faulty, and which correct them.
// With one, a stream also accepts the stubs of these events, and no others; see [QuarantinedType].
//
// The findings of a quarantined event are information. A correction may repeat the version of
// that event, or fill the gap that its invalid version has left. So the findings of an event behind
// a gap may be reported at the end of the stream.
type Quarantine struct {
	replacedBy  map[string]string
	corrections map[string]bool
	ids         map[string]bool // of both
}

// NewQuarantine takes the id of each quarantined event, with that of its correction
// or "". If a correction is quarantined too, give the last one of the chain.
func NewQuarantine(replacedBy map[string]string) *Quarantine {
	q := &Quarantine{replacedBy: map[string]string{}, corrections: map[string]bool{}, ids: map[string]bool{}}
	for id, correction := range replacedBy {
		id, correction = strings.ToLower(id), strings.ToLower(correction)
		q.replacedBy[id], q.ids[id] = correction, true
		if correction != "" {
			q.corrections[correction], q.ids[correction] = true, true
		}
	}
	return q
}

// watches reports whether a valid event's id is that of a quarantined event or of a correction.
func (q *Quarantine) watches(uuid []byte) bool {
	lower := make([]byte, 0, 36)
	for _, b := range uuid {
		lower = append(lower, b|0x20) // digits and the hyphen have that bit
	}
	return q.ids[string(lower)]
}

func (q *Quarantine) empty() bool { return q == nil || len(q.ids) == 0 }

// A Sighting is a quarantined event or a correction that a stream holds.
type Sighting struct {
	EventID        string // in lower case
	Aggregate      string // type/id
	Version, Epoch int64  // 0 if the event has no valid place in an aggregate
	Position       evctl.Position
	Checked        bool // false for a stub, a dead letter, and a record with Record.Outside
}

// A watch is what a stream's Quarantine says about one event.
type watch struct {
	listed, correction bool
	repeats            bool // its original or its correction has had its place
	claim              claim
}

// A claim is a place that an event or one of its corrections has had.
type claim struct {
	correction string
	place      ordering.Digest
}

// watch looks the event up in the quarantine, and passes on a sighting.
func (s *stream) watch(e *entry) (w watch) {
	q, r := s.Quarantine, &e.result
	if q.empty() || e.result.plain {
		return w
	}
	var id string
	switch {
	case r.cloud != nil:
		id = guid.Normalize(r.event.TextOf("id"))
	case r.event != nil:
		id = guid.Normalize(r.event.TextOf("event_id"))
	}
	correction, listed := q.replacedBy[id]
	if w = (watch{listed: listed, correction: q.corrections[id]}); !w.listed && !w.correction {
		return w
	}
	seen := Sighting{EventID: id, Aggregate: s.aggregateOf(r), Checked: !r.stub && !e.outside && e.origin == "",
		Position: s.at(evctl.Position{File: s.Name, Line: 1, Column: 1}, e.frame)}
	if e.stamped && e.stamp.Epoch > 0 {
		seen.Version, seen.Epoch = e.stamp.Version, e.stamp.Epoch
		if correction == "" {
			correction = id
		}
		w.claim = claim{correction, e.stamp.Place()}
		if w.repeats = s.claims[w.claim]; w.correction {
			s.fill(&e.stamp)
		}
	}
	if s.Sighted != nil {
		s.Sighted(seen)
	}
	return w
}

// noteClaim notes the place of a watched event, unless another event has had it first. Only the first copy of an event counts.
func (s *stream) noteClaim(w watch, rel ordering.Relation) {
	if w.claim.correction != "" && rel != ordering.Conflict && rel != ordering.Repeated && rel != ordering.Reused && len(s.claims) < maxWaiting+len(s.Quarantine.ids) {
		s.claims[w.claim] = true
	}
}

// allows reports whether the relation is what a correction has to the events before it.
func (w watch) allows(rel ordering.Relation) bool {
	return w.repeats && (rel == ordering.Conflict || rel == ordering.Unverified) || (w.correction || w.repeats) && (rel == ordering.Late || rel == ordering.Stale)
}

// excuse turns the findings of a quarantined event into information. A gap before
// the event is not its fault.
func (r *result) excuse() {
	r.unregistered = false
	for i := range r.findings {
		if f := &r.findings[i]; f.Rule != rules.VersionGap.ID {
			f.Severity, f.Message, r.unchecked = evctl.Info, f.Message+"; the event is quarantined", true
		}
	}
}

// onlyCorrected reports whether the stream has had nothing but corrections of the event's
// aggregate, and notes whether that still holds after the event.
func (s *stream) onlyCorrected(e *ordering.Stamp, w watch) bool {
	if !w.correction && len(s.corrected) == 0 {
		return false
	}
	only := s.corrected[e.Aggregate] || !s.history.Tracks(e.Aggregate)
	if only && w.correction && len(s.corrected) < len(s.Quarantine.corrections) {
		s.corrected[e.Aggregate] = true
	} else if !w.correction {
		delete(s.corrected, e.Aggregate)
	}
	return only
}

// doubtGap makes a warning of a gap behind corrections alone. A correction is published
// late, so the missing versions may precede the stream.
func (s *stream) doubtGap(e *entry) {
	s.history.StartAt(&e.stamp)
	for i := range e.result.findings {
		if f := &e.result.findings[i]; f.Rule == rules.VersionGap.ID {
			f.Severity = min(f.Severity, evctl.Warning)
			f.Message += ", unless the input starts too late: its only earlier event of the aggregate is a correction"
		}
	}
}

// takeStub drops the findings of a stub: its payload has no schema, and its other fields are
// those of a faulty event. Consumers skip a stub, so one of an event that is not listed,
// or has a correction, is a finding.
func (s *stream) takeStub(e *entry) {
	r := &e.result
	kind, key := "event_type", "event_id"
	if r.cloud != nil {
		kind, key = "type", "id"
	}
	if r.ref.Subject == QuarantinedType && !e.result.plain { // a schema of that name has accepted the event
		s.parsed(e)
	}
	if s.Quarantine == nil || r.event == nil || e.result.plain || r.event.TextOf(kind) != QuarantinedType {
		return
	}
	id := r.event.TextOf(key)
	correction, listed := s.Quarantine.replacedBy[guid.Normalize(id)]
	if r.findings, r.stub, r.unchecked, r.unregistered = nil, listed, true, false; listed && correction == "" {
		return
	}
	j := fullValidator{file: s.Name, result: *r}
	at := j.position(r.event.Get(kind))
	f := rules.SchemaKnown.At(at, "event %s is a stub (%s), but is not on the quarantine list: "+
		"set org.quarantine to the list that the replay used, or give the event another type", quote(id), QuarantinedType)
	if listed {
		f = rules.Correction.At(at, "event %s is a stub, but the quarantine list names its correction %s: replay again into a new topic", quote(id), correction)
	}
	if f.Subject, f.Path = QuarantinedType, "/"+kind; adjust(&f, s.checker.options.Rules) {
		r.findings = []evctl.Finding{f}
	}
}

// maxWaiting limits the gaps that wait to be filled. Further ones are reported at once.
const maxWaiting = 1 << 12

// A waitingGap is an event behind a gap that corrections or other partitions may yet fill.
type waitingGap struct {
	entry
	due     int64   // the first version of the gap
	missing []int64 // versions that no correction has; nil if corrections cannot fill the gap
}

func (g *waitingGap) corrected() bool { return g.missing != nil && len(g.missing) == 0 }

// await keeps an event behind a gap from version due on, if the gap may yet be filled.
func (s *stream) await(e *entry, due int64) bool {
	correctable := s.Quarantine != nil && e.stamp.Version-due <= int64(min(len(s.Quarantine.corrections), 64))
	if !correctable && s.Partitions == nil || len(s.waiting) == maxWaiting {
		return false
	}
	g := waitingGap{entry: *e, due: due}
	g.Text, g.result.doc, g.result.event = nil, nil, nil
	for v := due; correctable && v < e.stamp.Version; v++ {
		g.missing = append(g.missing, v)
	}
	s.waiting = append(s.waiting, g)
	return true
}

// fill takes a correction's version out of the gaps of its aggregate.
func (s *stream) fill(correction *ordering.Stamp) {
	for i := range s.waiting {
		if g := &s.waiting[i]; g.stamp.Aggregate == correction.Aggregate && g.stamp.Epoch == correction.Epoch {
			g.missing = slices.DeleteFunc(g.missing, func(v int64) bool { return v == correction.Version })
		}
	}
}

// endGaps reports the events that have waited.
func (s *stream) endGaps() {
	for _, g := range s.waiting {
		if g.corrected() {
			g.result.findings = slices.DeleteFunc(g.result.findings, isGap)
		}
		s.account(&g.entry)
	}
}
