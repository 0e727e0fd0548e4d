package envelope

import (
	"slices"
	"time"

	"github.com/evctl/evctl/envelope/internal/ordering"
)

// A Match says what the second stream of [Checker.Compare] has of an event of the first.
// Its texts are cut to 1 KiB.
type Match struct {
	Presence Presence

	EventID, EventType, AggregateType, AggregateID string
	AggregateVersion, WriterEpoch                  int64 // an event without an epoch has epoch 1

	Line  int       // in the first stream
	Time  time.Time // of the record, or else occurred_at; zero if neither is known
	Early bool      // Time is before that of every event in the second stream
	Ahead bool      // the second stream has events, and WriterEpoch is higher than all of theirs
}

// A Presence is what a stream has of an event of another stream.
type Presence int

// The presences.
const (
	HasEvent   Presence = iota // the event, by its id
	HasOther                   // another event with its aggregate and version
	HasEarlier                 // not its version, but an earlier one
	HasLater                   // only later versions of its aggregate, or only its correction
	HasNone                    // no event of its aggregate
)

func (f *forks) match(v survivor, p Presence) error {
	return f.visit(Match{p, v.id, v.eventType, v.kind, v.name, v.version, v.epoch, int(v.line), time.UnixMicro(v.time).UTC(), v.time < f.oldest, 0 < f.epoch && f.epoch < v.epoch})
}

// visitShared visits the events whose version both shards have, and regroups the others by aggregate.
func (f *forks) visitShared(mine, other shard) error {
	if f.visit == nil {
		return nil
	}
	for place, first := range mine.survivors {
		theirs, shared := other.survivors[place]
		for _, v := range append([]survivor{first}, mine.twins[place]...) {
			var err error
			switch {
			case !shared:
				err = f.lone.add(v.aggregateDigest(), v)
			case other.holds(place, v.id):
				err = f.match(v, HasEvent)
			case slices.ContainsFunc(mine.twins[place], func(twin survivor) bool { return twin.id == theirs.id && twin.line > v.line }):
				err = f.match(v, HasLater)
			default:
				err = f.match(v, HasOther)
			}
			if err != nil {
				return err
			}
		}
	}
	for _, v := range other.survivors {
		if err := f.versions.add(v.aggregateDigest(), survivor{version: v.version}); err != nil {
			return err
		}
	}
	return nil
}

func (l label) aggregateDigest() ordering.Digest {
	return ordering.DigestOf([]byte(l.kind), []byte(l.name))
}

// visitLone visits one shard of the events whose version only the first stream has.
func (f *forks) visitLone(i int) error {
	lowest := map[ordering.Digest]int64{}
	err := f.versions.each(i, func(aggregate ordering.Digest, v survivor) error {
		if known, ok := lowest[aggregate]; !ok || v.version < known {
			lowest[aggregate] = v.version
		}
		return nil
	})
	if err != nil {
		return err
	}
	return f.lone.each(i, func(aggregate ordering.Digest, v survivor) error {
		switch version, ok := lowest[aggregate]; {
		case !ok:
			return f.match(v, HasNone)
		case version < v.version:
			return f.match(v, HasEarlier)
		}
		return f.match(v, HasLater)
	})
}
