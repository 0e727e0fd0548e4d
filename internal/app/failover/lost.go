package failover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/internal/text"
)

// maxLost limits each list of the report's data.
const maxLost = 500_000

// deletedLane holds the events of an outbox that have only an id left.
const deletedLane = 1

// A tail sorts the events that only the old side has: lost, pruned, or undecided.
type tail struct {
	ctx      context.Context
	old, new *Side

	reached  map[int]int      // by lane of the old side: the last line that the new side has too
	unasked  []envelope.Match // to look up in the new database
	lost     shortlist
	doubtful shortlist // undecided, unless a later line of the lane is reached
	pruned   int
	visited  bool // the old side has an event
	ahead    bool // the old side has the highest epoch
}

// A shortlist counts all events, and keeps the maxLost last lines, so that each run keeps the same.
type shortlist struct {
	events []envelope.Match
	count  int
}

func (s *shortlist) add(m envelope.Match) {
	if s.events, s.count = append(s.events, m), s.count+1; len(s.events) == 2*maxLost {
		s.trim()
	}
}

func (s *shortlist) trim() {
	slices.SortFunc(s.events, func(a, b envelope.Match) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.EventID, b.EventID))
	})
	s.events = slices.Delete(s.events, 0, max(0, len(s.events)-maxLost))
}

func (t *tail) visit(m envelope.Match) error {
	t.visited, t.ahead = true, t.ahead || m.Ahead
	if m.Presence == envelope.HasEvent || t.new.database == nil {
		t.judge(m)
	} else if t.unasked = append(t.unasked, m); len(t.unasked) == library.LookupBatch {
		return t.ask()
	}
	return nil
}

// ask looks for the ids in the new database, where a relay may have deleted the rows.
func (t *tail) ask() error {
	if len(t.unasked) == 0 {
		return nil
	}
	ids := make([]string, len(t.unasked))
	for i, m := range t.unasked {
		ids[i] = m.EventID
	}
	known, err := t.new.database.Knows(t.ctx, ids)
	for i, m := range t.unasked {
		if known[i] {
			m.Presence = envelope.HasEvent
		}
		t.judge(m)
	}
	t.unasked = t.unasked[:0]
	return err
}

// judge calls an event lost only if the new side cannot have deleted it: every kind of pruning
// takes an aggregate's earlier versions first, and none takes events from the side's since on.
func (t *tail) judge(m envelope.Match) {
	displaced := t.new.compacted || t.new.Thinned && m.Presence == envelope.HasLater
	recent := !m.Time.Before(t.new.since) && !(t.new.Unstated && m.Early) && !displaced
	switch {
	case m.Presence == envelope.HasEvent:
		t.reached[laneOf(m.Line)] = max(t.reached[laneOf(m.Line)], m.Line)
	case m.Presence == envelope.HasOther || m.Presence == envelope.HasEarlier || recent:
		t.lost.add(m)
	case t.wasPruned(m):
		t.pruned++
	default:
		t.doubtful.add(m)
	}
}

// wasPruned reports whether the event lies before the lost tail: a later one of its lane has arrived.
// A topic's partitions arrive and expire each on its own. So if the old lane is no partition, the event
// must also be older than all that the topic has, or have a later version there.
func (t *tail) wasPruned(m envelope.Match) bool {
	return !t.old.Shuffled && m.Line < t.reached[laneOf(m.Line)] && (t.old.Partitioned || t.new.database != nil || m.Early || m.Presence == envelope.HasLater)
}

// finish compares the old events that have only an id left, and settles the doubtful ones.
func (t *tail) finish() error {
	if t.old.database != nil && t.new.database != nil {
		m := envelope.Match{Presence: envelope.HasNone, Line: joinedLine(deletedLane, 0)}
		err := t.old.database.DeletedEvents(t.ctx, func(id string, created time.Time) error {
			m.EventID, m.Time, m.Line = id, created, m.Line+1
			return t.visit(m)
		})
		if err != nil {
			return err
		}
	}
	err := t.ask()
	before := len(t.doubtful.events)
	t.doubtful.events = slices.DeleteFunc(t.doubtful.events, t.wasPruned)
	settled := before - len(t.doubtful.events)
	t.pruned, t.doubtful.count = t.pruned+settled, t.doubtful.count-settled
	t.lost.trim()
	t.doubtful.trim()
	return err
}

func (s *shortlist) data() []report.LostEvent {
	all := make([]report.LostEvent, len(s.events))
	for i, m := range s.events {
		all[i] = report.LostEvent{EventID: m.EventID, EventType: m.EventType, AggregateType: m.AggregateType, AggregateID: m.AggregateID,
			AggregateVersion: m.AggregateVersion, WriterEpoch: m.WriterEpoch, Replaced: m.Presence == envelope.HasOther}
	}
	return all
}

func (t *tail) position(m envelope.Match) evctl.Position {
	if m.AggregateVersion == 0 {
		return evctl.Position{File: t.old.Name + "/outbox_event_ids"}
	}
	file, line := t.old.placeOf(m.Line)
	return evctl.Position{File: file, Line: line, Column: 1}
}

func (t *tail) lostEvent(m envelope.Match) evctl.Finding {
	what := "; the relay has deleted its row"
	if m.AggregateVersion > 0 {
		what = fmt.Sprintf(", version %d of %q in epoch %d", m.AggregateVersion, text.Clip(m.AggregateType+"/"+m.AggregateID, 200), m.WriterEpoch)
	}
	f := envelopeRules.LostWrite.At(t.position(m), "only the old side has event %q%s", text.Clip(m.EventID, 100), what)
	f.Subject, f.Key = m.EventType, m.EventID
	return f
}

// undecided returns the findings about what the sides cannot show.
func (t *tail) undecided(sum envelope.ForkSummary) (findings []evctl.Finding) {
	add := func(at evctl.Position, key, format string, args ...any) {
		f := envelopeRules.LossUndecided.At(at, format, args...)
		f.Key = key
		findings = append(findings, f)
	}
	if events := t.doubtful.events; len(events) > 0 {
		add(t.position(events[0]), "pruned", "events that %s lacks and may have deleted: %d, this is the first", t.new.Name, t.doubtful.count)
	}
	whole := evctl.Position{File: t.old.Name}
	switch db := t.old.database; {
	case db == nil || db.KeepsRows:
	case db.Deleted == 0:
		add(whole, "rows", "a relay may have deleted rows of the old outbox, which has no event ids of the last day and is in no publication; compare the old topic")
	case db.Unrecorded:
		add(whole, "rows", "a relay deletes the rows of the old outbox, and a writer records no event ids, so its events leave no trace; compare the old topic")
	case t.new.database == nil:
		add(whole, "rows", "events whose rows the old outbox has deleted, and that were not compared: %d; compare the two databases, or the old topic", db.Deleted)
	}
	if len(findings) == 0 && !t.visited && t.old.Topics != nil {
		add(whole, "empty", "the old side has no event to compare with %s; check the address and the topic's name", t.new.Name)
	}
	if n := sum.Unordered + sum.Untracked; n > 0 {
		add(whole, "events", "events of the two sides that were not compared: %d", n)
		if t.old.Dump && t.new.Dump { // a dump may hold other records too
			findings[len(findings)-1].Severity = evctl.Warning
		}
	}
	for i, fault := range slices.Concat(t.old.Faults, t.new.Faults) {
		add(whole, fmt.Sprint("hole ", i), "%s", fault)
	}
	return findings
}
