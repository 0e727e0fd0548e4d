package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/sleep"
)

// commitEvery bounds the work that a killed run loses.
const commitEvery = time.Second

// A copier writes one partition. It holds back the newest record, so that a record is left to
// carry the last checkpoint.
type copier struct {
	*Job
	part   *part
	out    *kafka.Appender
	state  checkpoint // behind the latest record that was read
	search *search
	held   *kafka.Record
	safe   checkpoint // before held
	begun  time.Time  // of the open transaction; zero without one
	broken bool       // out has failed
}

func (j *Job) copy(ctx context.Context, p *part) error {
	if ctx.Err() != nil || len(p.pieces) == 0 {
		return ctx.Err()
	}
	out, err := j.client.Appender(ctx, j.transactionalID(p), j.target, p.number, j.maxBytes)
	if err != nil {
		return err
	}
	defer out.Close()
	saved, end, err := j.settled(ctx, p)
	if err != nil {
		return err
	}
	if saved.Events != p.saved.Events { // each commit adds an event
		j.warn("another run has advanced %s/%d, which therefore waits for a new plan until the other partitions have ended", j.target, p.number)
		j.mu.Lock()
		defer j.mu.Unlock()
		p.saved, p.overtaken = saved, true
		return nil
	}
	out.End = end
	c := &copier{Job: j, part: p, out: out, state: saved, search: j.newSearch(p)}
	c.state.Firsts, c.state.Archived = j.firstsToSave(p), saved.Archived || j.archived
	if j.archived {
		c.state.HeaderSettings = j.headers
		c.state.Converter = cmp.Or(j.headers.Converter, saved.Converter)
	}
	c.state.Version, c.state.Source, c.state.Width, c.state.Done = checkpointVersion, &j.source, j.width, false
	c.state.TopicID, c.state.List = cmp.Or(j.topicID, saved.TopicID), j.quarantine.digest

	err = j.read(ctx, p, func(s piece) bool {
		if c.state.CountedFrom = nil; s.byRow() {
			c.state.CountedFrom, c.state.CountedTo = &s.files[0].First, s.next
		}
		return s.wanted
	}, func(r kafka.Record) error { return c.next(ctx, r) })
	if err == nil && c.held != nil {
		err = c.release(ctx, time.Now())
		c.safe = c.state
		c.safe.Next, c.safe.Done = p.pieces[len(p.pieces)-1].next, true
	}
	if !c.broken && ctx.Err() == nil {
		err = errors.Join(err, c.commit(ctx))
	}
	if err != nil {
		return err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	p.estimate = p.saved.Events
	return nil
}

// next handles one record of the source.
func (c *copier) next(ctx context.Context, r kafka.Record) (err error) {
	before, send := c.state, c.source.holds(r.Time)
	if send {
		if send, err = c.screen(ctx, &r); err != nil {
			return fmt.Errorf("%s/%d, offset %d: %w", c.source.Topic, c.part.number, r.Offset, err)
		}
	}
	now := time.Now()
	if send {
		if c.held != nil {
			err = c.release(ctx, now)
		} else {
			c.held = new(kafka.Record)
		}
		c.noteKey(r.Key, c.part.number)
		*c.held, c.safe, c.safe.Next = stamp(r), before, r.Offset
		c.state.Events++
	}
	if err == nil && !c.begun.IsZero() && now.Sub(c.begun) > commitEvery {
		err = c.commit(ctx)
	}
	return err
}

// release appends the held record when the rate allows it.
func (c *copier) release(ctx context.Context, now time.Time) error {
	wait := c.reserve(now)
	if wait > commitEvery { // no transaction stays open for long
		if err := c.commit(ctx); err != nil {
			return err
		}
	}
	if wait > time.Millisecond {
		if !sleep.For(ctx, time.Until(now.Add(wait))) {
			return context.Cause(ctx)
		}
	}
	if c.begun.IsZero() {
		c.begun = now.Add(max(wait, 0))
	}
	err := c.out.Append(ctx, *c.held)
	c.broken = err != nil
	return err
}

// commit ends the open transaction, which holds all records before the held one.
func (c *copier) commit(ctx context.Context) error {
	if c.begun.IsZero() {
		return nil
	}
	text, err := json.Marshal(c.safe)
	if err == nil {
		err = c.out.Commit(ctx, kafka.Header{Key: checkpointHeader, Value: text})
	}
	if c.begun, c.broken = (time.Time{}), err != nil; errors.Is(err, kafka.ErrForeign) {
		return refuse("stop that producer, and "+newTarget, "%s/%d holds other records: %v", c.target, c.part.number, err)
	} else if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.written += c.safe.Events - c.part.saved.Events
	c.part.saved = c.safe
	return nil
}

// stamp says where a record came from. It drops the marks by which replicators tell a copy,
// because a marked record is not replicated, and the checkpoint of a source that is a replay.
func stamp(r kafka.Record) kafka.Record {
	headers := make([]kafka.Header, 0, len(r.Headers)+2)
	for _, h := range r.Headers {
		if h.Key != "__mskmr" && h.Key != "__replicator_id" && h.Key != checkpointHeader {
			headers = append(headers, h)
		}
	}
	digits := strconv.AppendInt(make([]byte, 0, 24), r.Offset, 10)
	r.Headers = append(headers, kafka.Header{Key: offsetHeader, Value: digits})
	if !r.Time.IsZero() {
		r.Headers = append(r.Headers, kafka.Header{Key: timeHeader, Value: strconv.AppendInt(digits[len(digits):], r.Time.UnixMilli(), 10)})
	}
	return r
}
