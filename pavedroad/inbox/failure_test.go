package inbox_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// insist delivers an event until it is acknowledged, and returns the number of deliveries.
func (f *fixture) insist(c consumer, name string) (deliveries int) {
	f.Helper()
	f.eventually(func() bool { deliveries++; return c.Handle(f.Context(), event(name)) == nil })
	return deliveries
}

// settled waits until nothing is left to retry.
func (f *fixture) settled() {
	f.Helper()
	f.eventually(func() bool { return f.text(`SELECT count(*) FROM inbox_retries`) == "0" })
}

func (f *fixture) wantMetrics(c consumer, lines ...string) {
	f.Helper()
	var text string
	for _, m := range c.Collect(f.Context()) {
		for _, s := range m.Series {
			text += fmt.Sprintln(m.Name, s.Labels, s.Value)
		}
	}
	for _, line := range lines {
		if !strings.Contains(text, line+"\n") {
			f.Errorf("no %q in\n%s", line, text)
		}
	}
}

// The consumer never calls Run, and gets no record after the repair.
func testStepAside(f *fixture) {
	c := f.connect(inbox.Options{})
	if first, second := f.insist(c, "a1!timeout"), f.insist(c, "b1!refused"); first > 3 || second != 1 {
		f.Errorf("the aggregates stepped aside after %d and %d deliveries, want 3 and 1", first, second)
	}
	f.deliver(c, "a3 a2 c1 c1 a1!timeout")
	f.want(c, "c1", "a1:retrying b1:retrying a3:parked a2:parked")
	if d := f.letters(c)[0]; d.Attempts == 0 || d.NextAttempt.IsZero() || d.Reason != errVendor.Error() || d.ParkedBehindIt != 2 {
		f.Errorf("the dead letter is %+v", d)
	}
	f.wantMetrics(c, "inbox_retrying_aggregates [test] 2", "inbox_dead_letters [test parked] 2", "inbox_events_total [test applied] 1", "inbox_events_total [test duplicate] 2")
	if err := c.Replay(f.Context(), f.letters(c)[0].ID); !errors.Is(err, inbox.ErrNotApplied) || !errors.Is(err, errVendor) {
		f.Errorf("replay before the repair: %v", err)
	}
	f.deliver(c, "b2")
	f.must(c.Discard(f.Context(), f.letters(c)[1].ID))
	f.fixed.Store(true)
	f.settled()
	f.want(c, "c1 b2 a1 a2 a3", "")
}

func testLastAttempt(f *fixture) {
	c := f.connect(inbox.Options{Retries: pavedroad.RetryPolicy{MaxAttempts: 5, MaxBackoff: 10 * time.Millisecond}})
	f.insist(c, "a1!refused")
	f.deliver(c, "a2")
	f.settled()
	f.want(c, "", "a1:dead a2:parked")
	if n := f.calls.Load(); n != 5 {
		f.Errorf("%d attempts, want 5", n)
	}
}

func testNoAttempts(f *fixture) {
	c := f.connect(inbox.Options{Retries: pavedroad.RetryPolicy{MaxAttempts: 1}})
	names := "a1!outage b1!deadlock c1!terminate"
	for name := range strings.FieldsSeq(names) {
		if c.Handle(f.Context(), event(name)) == nil {
			f.Errorf("%s was acknowledged", name)
		}
	}
	f.want(c, "", "")
	f.exec(`UPDATE inbox_retries SET failing_since = now() - interval '3 s'`)
	f.deliver(c, "b1!deadlock")
	f.want(c, "", "b1:retrying")
	f.fixed.Store(true)
	f.must(c.Replay(f.Context(), f.letters(c)[0].ID))
	f.deliver(c, names)
	f.settled()
	f.want(c, "b1 a1 c1", "")
}

func testEarly(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!child a2 b1!parent")
	f.settled()
	f.want(c, "b1 a1 a2", "")
}

func testDeadline(f *fixture) {
	c := f.connect(inbox.Options{Retries: pavedroad.RetryPolicy{MaxAttempts: 4}})
	f.eventually(func() bool {
		ctx, cancel := context.WithTimeout(f.Context(), 200*time.Millisecond)
		defer cancel()
		return c.Handle(ctx, event("a1!hang")) == nil
	})
	f.settled()
	f.want(c, "", "a1:dead")
}

func testIdle(f *fixture) {
	options := inbox.Options{IdleTimeout: time.Second}
	c := f.connect(options)
	f.deliver(c, "a1!slow a2!slow")
	if n := f.calls.Swap(0); n != 3 {
		f.Errorf("%d calls of a slow handler for two events, want 3", n)
	}
	var frozen sync.WaitGroup
	frozen.Go(func() { f.connect(options).Handle(f.Context(), event("b1!freeze")) })
	f.eventually(func() bool { return f.calls.Load() == 1 })
	f.deliver(c, "b1")
	f.fixed.Store(true)
	frozen.Wait()
	f.want(c, "a1 a2 b1", "")
}

// A handler that always outlasts the deadline, and reports success, uses up its attempts.
func testLateSuccess(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Retries: pavedroad.RetryPolicy{MaxAttempts: 2}})
	f.eventually(func() bool {
		ctx, cancel := context.WithTimeout(f.Context(), 300*time.Millisecond)
		defer cancel()
		return c.Handle(ctx, event("a1!late")) == nil
	})
	f.settled()
	if letters := f.letters(c); len(letters) == 0 { // database/sql commits without a context
		f.want(c, "a1", "")
	} else {
		f.want(c, "", "a1:dead")
	}
}

// A handler that always closes its connection uses up its attempts.
func testClosedConnection(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Retries: pavedroad.RetryPolicy{MaxAttempts: 2}})
	f.insist(c, "a1!impatient")
	f.insist(c, "b1!careless")
	f.want(c, "", "a1:dead b1:dead")
}

// A transaction of the library alone has an idle limit too.
func testOwnLimit(f *fixture, want string) {
	f.exec(`CREATE FUNCTION note_limit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO public.effects (name) VALUES (current_setting('idle_in_transaction_session_timeout')); RETURN NULL; END $$;
		CREATE TRIGGER note_limit AFTER INSERT ON inbox_dead_letters EXECUTE FUNCTION note_limit()`)
	defer f.exec(`DROP FUNCTION note_limit CASCADE`)
	c := f.connect(inbox.Options{IdleTimeout: 7 * time.Second})
	f.must(c.Handle(f.Context(), nil))
	f.want(c, want, "0:malformed")
}

// A shorter limit of the database holds. A handler that always exceeds it is not called for ever.
func TestIdleLimitOfTheDatabase(t *testing.T) {
	server := pgtest.New(t)
	for _, usePGX := range []bool{false, true} {
		f := newFixture(t, &server.Cluster, usePGX, "")
		f.exec(`DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET idle_in_transaction_session_timeout = 1000', current_database()); END $$`)
		testOwnLimit(f, "1s")
		f.reset()
		c := f.connect(inbox.Options{Retries: pavedroad.RetryPolicy{MaxAttempts: 2}})
		f.insist(c, "a1!slow")
		f.settled()
		f.want(c, "", "a1:dead")
	}
}

// as gives an event the id of another.
func as(name, other string) []byte {
	const id = len(`{"event_id":"01920000-0000-7000-8000-000000000000`)
	return append(event(other)[:id:id], event(name)[id:]...)
}

func testReusedID(f *fixture) {
	for _, forget := range []string{`SELECT`, `DELETE FROM inbox_positions`} {
		f.reset()
		c := f.connect(inbox.Options{})
		f.deliver(c, "a1")
		f.exec(forget)
		deliver := func() {
			for _, value := range [][]byte{as("b1", "a1"), as("a2", "a1"), as("a1@2", "a1"), event("b2")} {
				f.must(c.Handle(f.Context(), value))
			}
		}
		deliver()
		f.want(c, "a1", "b1:dead a2:dead b2:parked")
		if err := c.Replay(f.Context(), f.letters(c)[0].ID); !errors.Is(err, inbox.ErrNotApplied) {
			f.Errorf("replay: %v", err)
		}
		f.must(c.Force(f.Context(), f.letters(c)[0].ID))
		deliver()
		f.want(c, "a1 b1 b2", "a2:dead")
	}
	for order, want := range map[inbox.Order]string{inbox.Increasing: "a2:stale", inbox.AnyOrder: "a2:dead"} {
		f.reset()
		c := f.connect(inbox.Options{Order: order})
		f.deliver(c, "a3")
		f.must(c.Handle(f.Context(), as("a2", "a3")))
		f.want(c, "a3", want)
	}
}

func testFork(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1 a2 a2@2 a3@2")
	f.wantMetrics(c, "inbox_dead_letters [test forked] 1", "inbox_dead_letters [test malformed] 0")
	fork := f.letters(c)[0]
	if err := c.Force(f.Context(), fork.ID); !errors.Is(err, inbox.ErrNotApplied) || !bytes.Equal(fork.Record, event("a2@2")) {
		f.Errorf("forcing %+v: %v", fork, err)
	}
	f.must(c.Discard(f.Context(), fork.ID))
	f.deliver(c, "a2@2")
	f.want(c, "a1 a2 a2@2 a3@2", "")
}

func testDerivedKey(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!key")
	f.want(c, "a1 a89e3fcc-eb59-8e5c-b067-fc5f1e7e161f", "")
}

func testNotMigrated(f *fixture) {
	f.exec(`ALTER TABLE inbox_retries RENAME TO hidden`)
	c := f.connect(inbox.Options{})
	for range 5 {
		if c.Handle(f.Context(), event("a1!timeout")) == nil {
			f.Error("a record was acknowledged without a place for its next attempt")
		}
	}
	f.deliver(c, "b1 b1 c1!permanent")
	f.want(c, "b1", "c1:dead")
	f.exec(`ALTER TABLE hidden RENAME TO inbox_retries`)
	f.insist(c, "a1!timeout")
	f.fixed.Store(true)
	f.settled()
	f.want(c, "b1 a1", "c1:dead")
}

func testTenant(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a2!tenant a3 a1!tenant a1 b1!permanent")
	f.want(c, "a1 a2 a3", "b1:dead")
}
