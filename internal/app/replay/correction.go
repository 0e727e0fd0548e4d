package replay

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
)

// A search finds the corrections of one partition's events. It keeps each correction that it
// passes, and so reads no record twice.
type search struct {
	*Job
	found  map[string]kafka.Record // by event id
	hidden map[string]string       // by watched id, where the last record without an id mentions it
	home   *part                   // a copy, whose checkpoint is how far the search has come
	others []*part                 // likewise; their pieces are listed on first use
}

func (j *Job) newSearch(home *part) *search {
	s := &search{Job: j, found: map[string]kafka.Record{}, hidden: map[string]string{}, home: &part{number: home.number, archive: home.archive, pieces: home.pieces}}
	for _, p := range j.all {
		if p != home {
			s.others = append(s.others, &part{number: p.number, archive: p.archive, live: p.live})
		}
	}
	return s
}

// correct puts a correction into r, the record of event e, and reports false if the target has the correction already.
//
// The correction gets the event's source headers, and its own record is left out. A correction whose
// event is outside the time range stays where it is. One from another partition also stays there, as a
// redelivery. A correction must have the event's aggregate and version. If the event has no valid ones,
// the correction must have the event's key.
func (c *copier) correct(ctx context.Context, r *kafka.Record, e event, id string) (send bool, err error) {
	at, own := e.place(*r, c.quarantine.cloud), e.trace(*r, c.quarantine.cloud)
	without := "remove replaced_by for a stub, and run again"
	if !e.hasStub(*r) {
		without = unreadable
	}
	misplaced := refuse("fix replaced_by, and run again", "the correction %s has another aggregate, version or epoch than event %s", id, e.id)
	by := tracePlace
	if !at.known() {
		by, misplaced = traceKey, refuse("fix replaced_by, or "+without, "event %s has no valid aggregate and version, and no key in common with the correction %s", e.id, id)
		if own[traceKey] == 0 {
			return false, misplaced
		}
	}
	c.state.Replaced++
	if sent, ok := c.state.Corrections[id]; ok {
		if sent[by] != own[by] {
			return false, misplaced
		}
		return false, nil
	}
	if _, ok := c.search.found[id]; !ok {
		if err := c.commit(ctx); err != nil { // no transaction stays open for long
			return false, err
		} else if err := c.search.find(ctx, id, *r); err != nil {
			return false, err
		}
	}
	found, ok := c.search.found[id]
	if where := c.search.hidden[id]; !ok && where != "" {
		if e.hasStub(*r) {
			without += "; if that record mentions the event too, " + unreadable
		}
		return false, refuse(without, "%s mentions the correction %s of event %s, but has no event id that can be read", where, id, e.id)
	} else if !ok {
		return false, refuse("publish the correction, or "+without, "the correction %s of event %s does not follow in the source", id, e.id)
	}
	r.Key, r.Value, r.Headers = found.Key, found.Value, found.Headers
	text, prefix := unframe(*r)
	correction := readEvent(*r, text)
	if correction.trace(*r, c.quarantine.cloud)[by] != own[by] || at.known() && correction.place(*r, c.quarantine.cloud) != at {
		return false, misplaced
	}
	return c.admit(r, correction, prefix)
}

// noteCorrection reports whether a correction is sent for the first time.
func (c *copier) noteCorrection(id string, t trace) bool {
	if sent, ok := c.state.Corrections[id]; ok {
		return sent[tracePlace] != t[tracePlace] // another event has the id, which the consumer must see
	}
	all := map[string]trace{id: t}
	maps.Copy(all, c.state.Corrections)
	c.state.Corrections = all
	return true
}

// A trace has the digests of an event's place and of its key. The place is without the epoch, since a failover may
// publish an event again in the next one. The aggregate's id stands in for a missing key; without both the digest is 0.
type trace [2]uint32

const tracePlace, traceKey = 0, 1

func (e event) trace(r kafka.Record, cloud config.CloudEvents) trace {
	at, key := e.place(r, cloud), cmp.Or(string(r.Key), e.text("aggregate_id"))
	return trace{crc32.ChecksumIEEE([]byte(at.aggregate + "\x00" + at.version)), crc32.ChecksumIEEE([]byte(key))}
}

// find reads until it has a correction: behind the faulty record in its partition, to the end of the
// source. Then it reads the other partitions, to which the key may have moved.
func (s *search) find(ctx context.Context, id string, faulty kafka.Record) error {
	const skew = time.Hour // between the clocks of producers
	s.home.saved.Next = max(s.home.saved.Next, faulty.Offset+1)
	err := s.scan(ctx, id, s.home, func(piece) bool { return true })
	for _, p := range s.others {
		if _, ok := s.found[id]; ok || err != nil {
			break
		}
		if p.pieces == nil {
			p.pieces, err = s.sequence(ctx, p)
		}
		if err == nil {
			recent := func(f partitions.File) bool { return !f.MaxTime.Before(faulty.Time.Add(-skew)) }
			err = s.scan(ctx, id, p, func(f piece) bool { return f.files == nil || slices.ContainsFunc(f.files, recent) })
		}
	}
	return err
}

// scan reads on in one partition, up to the correction.
func (s *search) scan(ctx context.Context, id string, p *part, choose func(piece) bool) error {
	done := errors.New("found")
	err := s.read(ctx, p, choose, func(r kafka.Record) error {
		p.saved.Next = r.Offset + 1
		text, _ := unframe(r)
		mentioned, may := s.quarantine.mayBeWatched(r, text)
		if !may {
			return nil
		}
		e := readEvent(r, text)
		if e.id == "" {
			for _, id := range mentioned {
				s.hidden[id] = fmt.Sprintf("%s/%d, offset %d", s.source.Topic, p.number, r.Offset)
			}
		}
		if _, known := s.found[e.id]; !known && s.quarantine.watched[e.id] {
			s.found[e.id] = detached(r)
		}
		if e.id == id {
			return done
		}
		return nil
	})
	if errors.Is(err, done) {
		return nil
	}
	return err
}

// detached returns a copy that does not keep the reader's buffers alive.
func detached(r kafka.Record) kafka.Record {
	r.Key, r.Value, r.Headers, r.Removed = bytes.Clone(r.Key), bytes.Clone(r.Value), slices.Clone(r.Headers), nil
	for i, h := range r.Headers {
		r.Headers[i].Value = bytes.Clone(h.Value)
	}
	return r
}
