package outbox

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// health is what a relay remembers of recent failures. It tells a sick aggregate from an outage,
// and decides what is sent first. It never affects the order within an aggregate.
type health struct {
	timeout time.Duration // RelayOptions.PublishTimeout

	mu           sync.Mutex
	acknowledged time.Time         // when the broker last stored a message
	runFailed    time.Time         // when a call with runs last failed
	suspects     map[int64]suspect // by seq
	topics       map[int64]*sickTopic
}

// A suspect is an event whose last attempt failed.
type suspect struct {
	hash int64
	sent time.Time
}

type sickTopic struct {
	failed, hung time.Time
	latency      time.Duration // of the last call without a failure
}

func (h *health) recent(t time.Time) bool { return time.Since(t) < 6*h.timeout }

// suspendRuns keeps the relay to rounds while the failure of a call with runs is recent.
func (h *health) suspendRuns() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.runFailed = time.Now()
}

func (h *health) allowsRuns() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !h.recent(h.runFailed)
}

// A call is one call of Publish.
type call struct {
	events  []event
	results []error
	start   time.Time
	hung    bool // it reached its timeout
	cut     bool // before that, by the end of the batch or of the relay, so a failure says nothing
}

// record returns the events whose failure uses up an attempt: they have failed before, and the
// broker has stored another message since. Without that proof, the whole broker may be down.
func (h *health) record(c call) (proven map[int64]bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if slices.Contains(c.results, nil) {
		h.acknowledged = now
	}
	flawless := !slices.ContainsFunc(c.results, isFailure)
	proven = map[int64]bool{}
	for i, e := range c.events {
		t := h.topics[e.topic]
		if !isFailure(c.results[i]) {
			if delete(h.suspects, e.seq); flawless && t != nil {
				t.latency = now.Sub(c.start)
			}
			continue
		}
		if c.cut {
			continue
		}
		was, known := h.suspects[e.seq]
		proven[e.seq] = known && h.acknowledged.After(was.sent) && !retry.IsOutage(c.results[i])
		h.suspects[e.seq] = suspect{e.hash, c.start}
		if t == nil {
			t = new(sickTopic)
			h.topics[e.topic] = t
		}
		if t.failed = now; c.hung {
			t.hung = now
		}
	}
	return proven
}

// prioritise puts the healthy topics first, and then each sick topic as a group of its own, the one
// that failed longest ago first. Within a group, aggregates take turns and suspects come last.
func (h *health) prioritise(entries []entry) {
	h.mu.Lock()
	defer h.mu.Unlock()
	type rank struct{ topicFailed, group, failed, turn int64 }
	if len(h.topics) == 0 {
		return
	}
	last, ranks := map[int64]rank{}, make(map[int64]rank, len(entries))
	for i, e := range entries {
		r, known := last[e.hash]
		if !known {
			s, failed := h.suspects[e.seq]
			if t := h.topics[e.topic]; t != nil && (failed || h.recent(t.failed)) {
				r.topicFailed, r.group = t.failed.UnixNano(), e.topic
			}
			if entries[i].suspect = failed; failed {
				r.failed = s.sent.UnixNano()
			}
		} else if r.group != 0 {
			r.turn++
		}
		last[e.hash], ranks[e.seq], entries[i].group = r, r, r.group
	}
	slices.SortFunc(entries, func(a, b entry) int {
		p, q := ranks[a.seq], ranks[b.seq]
		return cmp.Or(cmp.Compare(p.topicFailed, q.topicFailed), cmp.Compare(p.group, q.group),
			cmp.Compare(p.failed, q.failed), cmp.Compare(p.turn, q.turn), cmp.Compare(a.seq, b.seq))
	})
}

// patience is how long a call for a batch may hold up the outbox. For a topic that has just hung
// it is short, since what fails twice steps aside and then gets the whole timeout. A suspect that
// cannot step aside yet gets the whole timeout here.
func (h *health) patience(batch []entry) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	t := h.topics[batch[0].group]
	if t == nil || !h.recent(t.hung) || slices.ContainsFunc(batch, func(e entry) bool {
		s, failed := h.suspects[e.seq]
		return failed && !h.acknowledged.After(s.sent)
	}) {
		return h.timeout
	}
	return max(h.timeout/10, 4*t.latency)
}

// suspectedAggregates returns the hashes of all aggregates with a suspect, if a list has no others.
// It returns nil for so many that the whole broker is probably down.
func (h *health) suspectedAggregates(entries []entry) []int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.suspects) > 4*listLength {
		return nil
	}
	hashes := map[int64]bool{}
	for _, s := range h.suspects {
		hashes[s.hash] = true
	}
	if slices.ContainsFunc(entries, func(e entry) bool { return !hashes[e.hash] }) {
		return nil
	}
	return slices.Collect(maps.Keys(hashes))
}

// forget drops old failures, such as those of events that another relay has published.
func (h *health) forget(age time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.suspects, func(_ int64, s suspect) bool { return time.Since(s.sent) > age })
	maps.DeleteFunc(h.topics, func(_ int64, t *sickTopic) bool {
		return time.Since(t.failed) > age || len(h.suspects) == 0 && !h.recent(t.failed)
	})
}
