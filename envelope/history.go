package envelope

import (
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// The defaults for Options.Window and Options.Aggregates.
const (
	DefaultWindow     = 1 << 16
	DefaultAggregates = 1 << 20
)

// A digest stands for a text in this process: 128 bits that nobody can foresee.
type digest struct{ high, low uint64 }

func digestOf(parts ...[]byte) (d digest) {
	for _, part := range parts {
		d = d.and(program.ProcessSecret(), part)
	}
	return d
}

// and returns the digest of one more part.
func (d digest) and(secret *program.Secret, part []byte) digest {
	d.high, d.low = secret.Sum128(d.high, d.low, part)
	return d
}

// golden is 2^64 divided by the golden ratio.
const golden = 0x9e3779b97f4a7c15

// A stamp is what the order of a stream is judged by.
type stamp struct {
	aggregate      digest // of type and id
	epoch, version int64  // epoch 0: the event has an id but no place in an aggregate
	id             digest // of event_id
	content        content
	line           int
}

// stampOf reads the stamp of an event; false if a field it needs is missing or
// wrong, which has been reported. An event without epoch counts as epoch 1.
func stampOf(event *jsondoc.Node, written []byte, line int) (stamp, bool) {
	text := func(name string) ([]byte, bool) {
		n := event.Get(name)
		if n == nil || n.Kind != jsondoc.String {
			return nil, false
		}
		return []byte(n.Text), n.Text != ""
	}
	count := func(name string) (int64, bool) {
		n := event.Get(name)
		if n == nil || n.Kind != jsondoc.Number {
			return 0, false
		}
		i, ok := integer(n)
		return i, ok && i > 0
	}
	kind, ok1 := text("aggregate_type")
	name, ok2 := text("aggregate_id")
	id, ok3 := text("event_id")
	version, ok4 := count("aggregate_version")
	epoch, ok5 := int64(1), true
	if event.Get("writer_epoch") != nil {
		epoch, ok5 = count("writer_epoch")
	}
	return stamp{
		aggregate: digestOf(kind, name), epoch: epoch, version: version, line: line,
		id: digestOf(id), content: contentOf(written),
	}, ok1 && ok2 && ok3 && ok4 && ok5
}

// place identifies one version of one aggregate in one epoch. Both halves are
// scrambled one to one: what nobody can foresee of the aggregate tells its place
// from those of others, version and epoch from its own.
func (s *stamp) place() digest {
	return digest{scrambled(s.aggregate.high ^ uint64(s.version)), scrambled(s.aggregate.low ^ uint64(s.epoch))}
}

func scrambled(x uint64) uint64 {
	x *= golden
	return (x ^ x>>32) * golden
}

// An aggregate is the entry that a stream keeps for each (type, id).
type aggregate struct {
	key         digest
	epoch       int64  // the highest seen
	first, last int64  // versions seen in it: the first to come, the highest
	since       int64  // sequence number of the first event of the epoch
	id          uint64 // of the last, as is content
	content     content
}

// A history is what a stream remembers: an entry for each aggregate, and the
// recent events.
type history struct {
	aggregates aggregates
	limit      int   // of aggregates
	sequence   int64 // events remembered so far
	recent     window
	touched    uint64 // what expect has read, so that nobody leaves the reading out
}

func newHistory(o Options) *history {
	return &history{limit: o.Aggregates, recent: newWindow(o.Window)}
}

// expect reads the memory that events will need, all at once: when it is asked for
// one event after another, each waits for what is not in the cache.
func (h *history) expect(entries []entry) {
	for i := range entries {
		s := &entries[i].stamp
		h.touched += uint64(h.recent.touch(s.id)) + uint64(h.aggregates.touch(s.aggregate))
	}
}

// A relation is what an event is to those before it.
type relation int

const (
	next       relation = iota // the version that was due, or the first of its aggregate or epoch
	untracked                  // its aggregate is beyond the limit
	repeated                   // the same event was seen
	reused                     // its id was seen with other content
	conflict                   // its version was seen with another id
	gap                        // versions before it are missing
	late                       // a higher version was seen, this one was not
	unverified                 // a higher version was seen, and what this one was is forgotten
	stale                      // a higher epoch was seen
)

// add compares the event with the past and remembers it. The line of an earlier
// event that the relation speaks of is 0 if it is not known; due is the version
// expected of a gap, the highest seen of late, the epoch of stale. Same tells
// whether an earlier event has the value of this one.
func (h *history) add(s *stamp, same func(content) bool) (rel relation, line int, due int64) {
	h.sequence++
	if past := h.recent.find(byID, s.id); past != nil {
		if same(past.content) {
			return repeated, past.line, 0
		}
		rel, line = reused, past.line
	}
	if s.epoch == 0 {
		h.recent.add(s, h.sequence)
		return rel, line, 0
	}
	a := h.aggregates.get(s.aggregate)
	if a == nil {
		if h.aggregates.count >= h.limit {
			if rel != reused {
				rel = untracked
			}
			return rel, line, 0
		}
		a = h.aggregates.add(s.aggregate)
	}
	if rel != reused {
		rel, line, due = h.relate(a, s, same)
	}
	h.advance(a, s)
	h.recent.add(s, h.sequence)
	return rel, line, due
}

// relate compares an event of an id not remembered with its aggregate.
func (h *history) relate(a *aggregate, s *stamp, same func(content) bool) (rel relation, line int, due int64) {
	switch {
	case s.epoch > a.epoch: // also the first of its aggregate
		return next, 0, 0
	case s.epoch < a.epoch:
		return stale, 0, a.epoch
	case s.version == a.last+1:
		return next, 0, 0
	case s.version > a.last:
		return gap, 0, a.last + 1
	case s.version == a.last && a.id == s.id.high && same(a.content):
		return repeated, 0, 0
	case s.version == a.last && a.id == s.id.high:
		return reused, 0, 0
	}
	if past := h.recent.find(byPlace, s.place()); past != nil {
		return conflict, past.line, 0
	}
	switch {
	case s.version == a.last:
		return conflict, 0, 0
	case s.version > a.first && a.since >= h.recent.since():
		return late, 0, a.last
	}
	return unverified, 0, 0
}

func (h *history) advance(a *aggregate, s *stamp) {
	switch {
	case s.epoch > a.epoch:
		*a = aggregate{key: a.key, epoch: s.epoch, first: s.version, since: h.sequence}
	case s.epoch < a.epoch || s.version <= a.last:
		return
	}
	a.last, a.id, a.content = s.version, s.id.high, s.content
}
