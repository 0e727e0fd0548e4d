package inbox_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

var quickRetries = pavedroad.RetryPolicy{MaxBackoff: 100 * time.Millisecond}

func (f *fixture) labelled(label string) context.Context {
	return context.WithValue(f.Context(), labelKey{}, label)
}

func (f *fixture) run(c consumer, label string) (stop func()) {
	ctx, cancel := context.WithCancel(f.labelled(label))
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx) })
	return func() { cancel(); running.Wait() }
}

// Each record is applied by the Consumer that received it.
func testSharedName(f *fixture) {
	for _, types := range [][2][]string{{{"order.paid"}, {"order.noted"}}, {}} {
		f.reset()
		paid := f.connect(inbox.Options{Name: fmt.Sprint("shared", types), Types: types[0], Retries: quickRetries})
		noted := f.connect(inbox.Options{Name: fmt.Sprint("shared", types), Types: types[1], Retries: quickRetries})
		stopPaid := f.run(paid, "paid")
		f.insist(paid, "a1!timeout")
		f.deliver(noted, "a2?")
		f.deliver(paid, "a3")
		stopPaid()
		f.fixed.Store(true)
		stopNoted := f.run(noted, "noted")
		time.Sleep(300 * time.Millisecond)
		f.want(paid, "", "a1:retrying a2:parked a3:parked")
		stopPaid = f.run(paid, "paid")
		f.eventually(func() bool { return f.text(`SELECT count(*) FROM inbox_dead_letters`) == "0" })
		stopPaid()
		stopNoted()
		if got := f.text(effects); got != "a1/paid a2? a3/paid" && got != "a1/paid a2?/noted a3/paid" { // the loop of noted may have started before Run
			f.Errorf("applied %q", got)
		}
	}
}

func testTakenOver(f *fixture) {
	gone := f.connect(inbox.Options{Name: "taken over", Types: []string{"order.paid"}})
	stop := f.run(gone, "gone")
	f.insist(gone, "a1!timeout")
	f.deliver(gone, "a2 a3? a4 a5?")
	stop()
	f.fixed.Store(true)
	f.exec(`UPDATE inbox_retries SET next_attempt_at = now() - interval '1 min'`)
	other := f.connect(inbox.Options{Name: "taken over", Types: []string{"order.noted"}})
	stop = f.run(other, "other")
	time.Sleep(300 * time.Millisecond)
	if other.Replay(f.Context(), f.letters(other)[0].ID) == nil {
		f.Error("a replay has skipped the event")
	}
	stop()
	f.want(other, "", "a1:retrying a2:parked a3:parked a4:parked a5:parked")
	stop = f.run(f.connect(inbox.Options{Name: "taken over", Types: []string{"order.paid"}}), "next")
	f.settled()
	stop()
	f.want(other, "a1/next a2/next a4/next", "")

	// A drain was interrupted after the record that failed.
	f.reset()
	stop = f.run(gone, "gone")
	f.insist(gone, "b1!timeout")
	f.deliver(gone, "b2")
	stop()
	f.exec(`DELETE FROM inbox_dead_letters WHERE aggregate_version = 1; UPDATE inbox_aggregates SET writer_epoch = 1, aggregate_version = 1;
		UPDATE inbox_retries SET next_attempt_at = now() - interval '1 min'`)
	stop = f.run(other, "other")
	time.Sleep(300 * time.Millisecond)
	stop()
	f.want(other, "", "b2:retrying")
}

func testContextValues(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Retries: quickRetries})
	f.deliver(f.connect(inbox.Options{Name: f.Name()}), "c3")
	for _, d := range [][2]string{{"c2", "carol"}, {"c1", "dave"}, {"a1!timeout", "alice"}, {"b1!timeout", "bob"}, {"b2", "erin"}} {
		f.eventually(func() bool { return c.Handle(f.labelled(d[1]), event(d[0])) == nil })
	}
	f.deliver(c, "a2")
	f.fixed.Store(true)
	f.settled()
	const want = "a1/alice a2 b1/bob b2/erin c1/dave c2/carol c3"
	if got := f.text(`SELECT string_agg(name, ' ' ORDER BY name) FROM effects`); got != want {
		f.Errorf("applied %q, want %q", got, want)
	}
}

// While a retry holds the lock, records are parked at once, and the retry does not look abandoned.
func testSlowRetry(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Retries: quickRetries})
	defer f.fixed.Store(true)
	f.insist(c, "a1!timeout")
	f.frozen.Store(true)
	defer f.frozen.Store(false)
	f.eventually(func() bool { return f.waiting.Load() })
	for _, name := range []string{"a2", "a1!timeout", "a3"} {
		ctx, cancel := context.WithTimeout(f.Context(), 3*time.Second)
		defer cancel()
		f.must(c.Handle(ctx, event(name)))
	}
	f.exec(`UPDATE inbox_retries SET next_attempt_at = now() - interval '1 hour'`)
	f.eventually(func() bool {
		return f.text(`SELECT next_attempt_at > now() - interval '1 min' FROM inbox_retries`) == "true"
	})
	calls := f.calls.Load()
	f.fixed.Store(true)
	f.frozen.Store(false)
	f.settled()
	f.want(c, "a1 a2 a3", "")
	if n := f.calls.Load() - calls; n != 2 {
		f.Errorf("%d further calls, want 2", n)
	}
}

func testForeignLetter(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.paid"}})
	other := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.noted"}})
	f.deliver(c, "a1!panic a2 b2")
	list := f.letters(other)
	for _, err := range []error{other.Replay(f.Context(), list[0].ID), other.Force(f.Context(), list[2].ID)} {
		if !errors.Is(err, inbox.ErrNotApplied) {
			f.Errorf("got %v", err)
		}
	}
	f.must(other.Discard(f.Context(), list[0].ID))
	f.deliver(other, "b1?")
	f.settled() // without Run
	if got := f.text(`SELECT string_agg(name, ' ' ORDER BY name) FROM effects`); got != "a2 b1? b2" {
		f.Errorf("applied %q", got)
	}
}

// An earlier release did not note whether the Consumer that stored a record reads it.
func testOlderLetter(f *fixture) {
	for i, older := range []string{`UPDATE inbox_dead_letters SET wanted = DEFAULT`, `ALTER TABLE inbox_retries RENAME TO hidden`} {
		f.reset()
		reader := func(types ...string) consumer {
			return f.connect(inbox.Options{Name: fmt.Sprint(f.Name(), i), Types: types})
		}
		f.deliver(reader(), "a1!panic a2 a3? b2 c2")
		f.exec(older)
		f.exec(`UPDATE inbox_aggregates SET writer_epoch = 1, aggregate_version = 1 WHERE aggregate_id = 'c'`) // a drain was interrupted
		c, other := reader("order.paid"), reader("user.created")
		list := f.letters(c)
		for _, err := range []error{other.Discard(f.Context(), list[0].ID), other.Force(f.Context(), list[3].ID)} {
			if !errors.Is(err, inbox.ErrNotApplied) {
				f.Errorf("after %s: got %v", older, err)
			}
		}
		stop := f.run(other, "other")
		time.Sleep(300 * time.Millisecond)
		stop()
		f.want(c, "", "a1:dead a2:parked a3:parked b2:gap c2:gap")
		f.must(errors.Join(c.Discard(f.Context(), list[0].ID), c.Force(f.Context(), list[3].ID), c.Replay(f.Context(), list[4].ID)))
		f.want(c, "a2 b2 c2", []string{"a3:stale", ""}[i])
		f.exec(`ALTER TABLE IF EXISTS hidden RENAME TO inbox_retries`)
	}
}

// A Consumer knows its own dead letter by the type, even if the envelope does not decode.
func testOlderDefect(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.paid"}})
	f.deliver(c, "a1!panic a2?")
	f.exec(`UPDATE inbox_dead_letters SET wanted = DEFAULT`)
	f.exec(`UPDATE inbox_dead_letters SET record = convert_to((convert_from(record, 'UTF8')::jsonb || '{"occurred_at": "never"}')::text, 'UTF8') WHERE status = 'dead'`)
	f.must(c.Discard(f.Context(), f.letters(c)[0].ID))
	f.deliver(c, "a3")
	f.want(c, "a3", "a2:stale")
}

// The record that a Consumer goes past is the first of a new epoch.
func testOlderFork(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.paid"}})
	f.deliver(c, "a1 a2 a3 a4!panic a2@2? a3@2")
	f.exec(`UPDATE inbox_dead_letters SET wanted = DEFAULT`)
	f.fixed.Store(true)
	f.must(c.Replay(f.Context(), f.letters(c)[0].ID))
	if left := f.letters(c); len(left) != 1 || !strings.Contains(left[0].Reason, "reconcile the effects up to version 4 of epoch 1") {
		f.Errorf("got %+v", left)
	}
}

// Two Consumers of one name read the events of one queue, which an earlier release stored.
func testOlderSharedQueue(f *fixture) {
	paid := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.paid"}})
	noted := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.noted"}})
	f.deliver(noted, "a2? b2?")
	f.deliver(paid, "a3 b3")
	f.exec(`UPDATE inbox_dead_letters SET wanted = DEFAULT`)
	f.deliver(paid, "a1")
	f.must(paid.Force(f.Context(), f.letters(paid)[1].ID))
	f.want(paid, "a1 a3 b3", "a2:stale b2:stale")
	for _, letter := range f.letters(paid) {
		if err := paid.Force(f.Context(), letter.ID); !errors.Is(err, inbox.ErrNotApplied) {
			f.Errorf("got %v", err)
		}
		f.must(noted.Force(f.Context(), letter.ID))
	}
	f.deliver(paid, "a4")
	f.want(paid, "a1 a3 b3 a2? b2? a4", "")
}

// A release adds a type, and instances of both releases receive an event of it.
func testAddedType(f *fixture) {
	previous := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.paid"}})
	next := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.paid", "order.noted"}})
	f.deliver(previous, "a2?")
	f.deliver(next, "a2?")
	f.deliver(previous, "a1")
	f.settled()
	f.want(next, "a1 a2?", "")
}

// A Consumer that has no sibling may give up events that it does not read.
func testUnreadLetter(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Types: []string{"order.paid"}})
	f.deliver(c, "a1")
	f.must(c.Handle(f.Context(), as("a2?", "a1")))
	f.deliver(c, "a3?")
	f.must(c.Discard(f.Context(), f.letters(c)[0].ID))
	f.want(c, "a1", "")
}

func testSharedNameAfterRestart(f *fixture) {
	reader := func(eventType string) consumer {
		return f.connect(inbox.Options{Name: f.Name(), Types: []string{eventType}})
	}
	paid, noted := reader("order.paid"), reader("order.noted")
	stopPaid, stopNoted := f.run(paid, "gone"), f.run(noted, "gone")
	f.insist(paid, "a1!timeout")
	f.deliver(noted, "a2?")
	f.deliver(paid, "a3")
	stopPaid()
	stopNoted()
	f.fixed.Store(true)
	for _, step := range [][2]string{{"paid", "a1/paid"}, {"noted", "a1/paid a2?/noted"}, {"paid", "a1/paid a2?/noted a3/paid"}} {
		f.exec(`UPDATE inbox_retries SET next_attempt_at = now() - interval '1 min'`)
		stop := f.run(reader("order."+step[0]), step[0])
		defer stop()
		f.eventually(func() bool {
			return f.text(effects) == step[1] && f.text(`SELECT count(*) FROM inbox_retries WHERE next_attempt_at < now() - interval '50 s'`) == "0"
		})
		stop()
	}
	f.want(paid, "a1/paid a2?/noted a3/paid", "")
}

func testValuesOfRun(f *fixture) {
	f.deliver(f.connect(inbox.Options{Name: f.Name()}), "a2")
	c := f.connect(inbox.Options{Name: f.Name()})
	f.run(c, "service")()
	f.must(c.Handle(f.labelled("alice"), event("a1")))
	f.want(c, "a1/alice a2/service", "")
}

// An earlier release stored no position with an event's id.
func testOlderDuplicate(f *fixture) {
	c := f.connect(inbox.Options{Name: f.Name(), Retries: quickRetries})
	defer f.settled()
	defer f.fixed.Store(true)
	f.deliver(c, "a1")
	f.exec(`DELETE FROM inbox_positions`)
	f.insist(c, "a2!timeout")
	f.deliver(c, "a1")
	f.want(c, "a1", "a2:retrying")
}
