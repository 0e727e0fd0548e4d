// Package ordering remembers the events of a stream in bounded memory, and tells how each
// event relates to the earlier ones: in order, repeated, late, after a gap or in conflict.
//
// An aggregate is identified by its type and id. An event without writer_epoch has epoch 1, so a
// service can move to envelope version 2 one event at a time.
//
// The history holds hashes with a random key for each run, so collisions cannot be crafted. A
// content hash has 64 bits, so a difference between two events is missed with probability 2^-64.
// Hashes of ids and aggregates have 128 bits: among a million of them, a collision occurs in one of
// 10^27 runs.
package ordering

// An aggregate is the entry that a stream keeps for each (type, id).
type aggregate struct {
	key         Digest
	epoch       int64  // the highest seen
	first, last int64  // versions seen in it: the first to come, the highest
	since       int64  // sequence number of the first event of the epoch
	id          uint64 // of the last, as is content
	content     Content
}

// A History is what a stream remembers: an entry for each aggregate, and the
// recent events.
type History struct {
	Versions
	limit    int   // of aggregates
	sequence int64 // events remembered so far
	recent   window
	touched  uint64 // what Prefetch has read, so that nobody leaves the reading out
}

// NewHistory returns a history that holds at most so many recent events and aggregates.
func NewHistory(window, aggregates int) *History {
	return &History{Versions: Versions{holes: map[Digest][]hole{}}, limit: aggregates, recent: newWindow(window)}
}

// Aggregates returns the number of aggregates that are tracked.
func (h *History) Aggregates() int { return h.aggregates.count }

// Forgotten returns the number of events that have left the window.
func (h *History) Forgotten() int { return h.recent.dropped }

// Tracks reports whether the aggregate has an entry.
func (h *History) Tracks(aggregate Digest) bool { return h.aggregates.get(aggregate) != nil }

// StartAt treats the event as the first of its aggregate, which must be tracked.
func (h *History) StartAt(s *Stamp) { h.aggregates.get(s.Aggregate).first = s.Version }

// Prefetch reads the memory that Add will need for the event. Call it for a whole
// batch first, so that the cache misses overlap.
func (h *History) Prefetch(s *Stamp) {
	h.touched += uint64(h.recent.touch(s.ID)) + uint64(h.aggregates.touch(s.Aggregate))
}

// A Relation is what an event is to those before it.
type Relation int

const (
	Next       Relation = iota // the version that was due, or the first of its aggregate or epoch
	Untracked                  // its aggregate is beyond the limit
	Repeated                   // the same event was seen
	Reused                     // its id was seen with other content
	Conflict                   // its version was seen with another id
	Gap                        // versions before it are missing
	Late                       // a higher version was seen, this one was not
	Unverified                 // a higher version was seen, and what this one was is forgotten
	Stale                      // a higher epoch was seen
)

// Add compares the event with the past and remembers it. The line of an earlier
// event that the relation speaks of is 0 if it is not known; due is the version
// expected of a gap, the highest seen of late, the epoch of stale. Same tells
// whether an earlier event has the value of this one.
func (h *History) Add(s *Stamp, same func(Content) bool) (rel Relation, line int, due int64) {
	h.sequence++
	if past := h.recent.find(byID, s.ID); past != nil {
		if same(past.content) {
			return Repeated, past.line, 0
		}
		rel, line = Reused, past.line
	}
	if s.Epoch == 0 {
		h.recent.add(s, h.sequence)
		return rel, line, 0
	}
	a := h.aggregates.get(s.Aggregate)
	if a == nil {
		if h.aggregates.count >= h.limit {
			if rel != Reused {
				rel = Untracked
			}
			return rel, line, 0
		}
		a = h.aggregates.add(s.Aggregate)
	}
	if rel != Reused {
		rel, line, due = h.relate(a, s, same)
	}
	h.advance(a, s)
	h.recent.add(s, h.sequence)
	return rel, line, due
}

// relate compares an event of an id not remembered with its aggregate.
func (h *History) relate(a *aggregate, s *Stamp, same func(Content) bool) (rel Relation, line int, due int64) {
	switch {
	case s.Epoch > a.epoch: // also the first of its aggregate
		return Next, 0, 0
	case s.Epoch < a.epoch:
		return Stale, 0, a.epoch
	case s.Version == a.last+1:
		return Next, 0, 0
	case s.Version > a.last:
		return Gap, 0, a.last + 1
	case s.Version == a.last && a.id == s.ID.High && same(a.content):
		return Repeated, 0, 0
	case s.Version == a.last && a.id == s.ID.High:
		return Reused, 0, 0
	}
	if past := h.recent.find(byPlace, s.Place()); past != nil {
		return Conflict, past.line, 0
	}
	switch {
	case s.Version == a.last:
		return Conflict, 0, 0
	case s.Version > a.first && a.since >= h.recent.since():
		return Late, 0, a.last
	}
	return Unverified, 0, 0
}

func (h *History) advance(a *aggregate, s *Stamp) {
	switch {
	case s.Epoch > a.epoch:
		*a = aggregate{key: a.key, epoch: s.Epoch, first: s.Version, since: h.sequence}
	case s.Epoch < a.epoch || s.Version <= a.last:
		return
	case s.Version > a.last+1:
		h.skip(a.key, hole{a.epoch, a.last + 1, s.Version - 1})
	}
	a.last, a.id, a.content = s.Version, s.ID.High, s.Content
}
