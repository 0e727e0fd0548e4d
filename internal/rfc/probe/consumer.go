package probe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
)

// consumerCatalog replaces the catalogue in a run with a broker.
func consumerCatalog(rounds int) []test {
	return []test{
		{
			Test:     Test{ID: baselineID, Name: "baseline", Clause: "CON-011", Sends: "two events with their own ids"},
			requests: 2, run: consumes,
		},
		{
			Test:     Test{ID: "P-31", Name: "inbox with the effect", Clause: "CON-002", Sends: "events, while the tables are read"},
			requests: rounds, run: oneTransaction, needs: needsRecord,
		},
		outboxTest(rounds),
		{
			Test:     Test{ID: "P-30", Name: "replay of a window", Clause: "CON-011", Sends: "a window of events twice, and a new event behind them"},
			requests: 2*rounds + 1, counts: true, run: replayWindow,
		},
	}
}

// deliver writes the events in order. They share the run's id as their key, and so one partition.
func (t *trial) deliver(calls ...call) {
	for _, c := range calls {
		_, finish := t.startDelivery(c)
		finish()
	}
}

// startDelivery writes an event in the background. The function waits for the write, and notes its error.
func (t *trial) startDelivery(c call) (<-chan struct{}, func()) {
	done, admitted := make(chan struct{}), t.charge(1)
	var err error
	go func() {
		defer close(done)
		ctx, cancel := context.WithTimeout(t.ctx, t.Waits.Request)
		defer cancel()
		if admitted {
			err = t.Produce(ctx, t.target.Topic, t.id, c.unsigned.body)
		}
	}()
	return done, func() {
		if <-done; err != nil {
			t.inconclusive("cannot write to %s: %s", t.target.Topic, err)
		}
	}
}

// consumed waits for the effect of a new event, and returns the number of its effects.
func (t *trial) consumed(c call) int {
	n := t.added(c, 1)
	if n < 1 {
		t.inconclusive("an event had no effect within %s; check that the consumer reads %s, the event and the counter", t.Waits.Accepted, t.target.Topic)
	}
	return n
}

// consumes (P-00).
func consumes(t *trial) {
	t.target.accepts, t.result.Counted = true, BySQL
	for range 2 {
		c := t.prepare()
		t.deliver(c)
		if n := t.consumed(c); n > 1 {
			t.inconclusive("one event changed the count of effects by %d, not 1; check the counter", n)
		}
		t.target.vendorEffects = max(t.target.vendorEffects, vendorEffects(t.stub.take()))
	}
	t.target.works = !t.decided()
	t.pass("two events had one effect each")
}

// replayWindow (P-30). The effect of the new event shows that the consumer has passed the replay, wherever it keeps its offsets.
func replayWindow(t *trial) {
	t.result.Counted, t.result.Rounds = BySQL, t.Rounds
	var window []call
	for range t.Rounds {
		window = append(window, t.prepare())
	}
	last := t.prepare()
	t.deliver(window...)
	for _, c := range window {
		t.consumed(c)
	}
	if t.Restart != nil && !t.decided() {
		t.restart()
	}
	t.deliver(append(window, last)...)
	for end := time.Now().Add(t.Waits.Startup); t.count(last) == last.before && !t.decided() && time.Now().Before(end); {
		t.sleep(t.Waits.Poll) // a group waits for a killed member
	}
	t.consumed(last)
	t.sleep(t.Waits.Replay) // for handlers that run side by side
	repeated := 0
	for _, c := range window {
		if t.count(c)-c.before > 1 {
			repeated++
		}
	}
	switch calls := vendorEffects(t.stub.take()); {
	case t.decided():
	case repeated > 0:
		t.proof = true
		t.fail("%d of %d events had a second effect when they were delivered again", repeated, len(window))
	case calls > (len(window)+1)*t.target.vendorEffects:
		t.fail("the vendor acted %d times for %d events", calls, len(window)+1)
	case t.target.Calls > 0 && t.target.vendorEffects == 0:
		t.inconclusive("the contract declares a call with a side effect, but the vendor stub got none")
	case t.Restart == nil:
		t.inconclusive("no effect was repeated, but the consumer may know its events only in memory; needs a restart command")
	}
	t.pass("%d events that were delivered again after a restart had one effect each", len(window))
}

// checkConsumer requires that each event can be told from the others, in the topic and by the counter.
func (r *runner) checkConsumer(o *target) error {
	s := r.newScope(uuid4())
	event, err := s.renderEvent(o.Body)
	if err != nil {
		return err
	}
	_, args, err := s.query(o.Counter.Query)
	switch {
	case err != nil:
		return err
	case !strings.Contains(event.body, s.values["key"]):
		return errors.New("the event must have {{key}} as its id")
	case o.Counter.SQL == nil || !slices.ContainsFunc(args, func(arg any) bool { return arg == s.values["key"] || arg == s.values["ref"] }):
		return errors.New("countSql must count the effects of one event, by its {{ref}} or {{key}}")
	}
	return nil
}

func (s scope) renderEvent(template string) (m message, err error) {
	m.body, err = s.expand(template, func(_, value string) (string, error) { return jsonEscape(value), nil })
	return m, err
}
