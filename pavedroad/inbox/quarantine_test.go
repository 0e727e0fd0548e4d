package inbox_test

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// The defect for which an event is quarantined may be in its envelope, which the stub copies.
func testDefectiveStub(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "z1")
	id := func(name string) string { return string(event(name)[:50]) }
	for _, defect := range [][3]string{{"a1", "2020-01", "yesterday"}, {"b1", "01920000-", ""}, {"c1", id("c1"), id("z1")}} {
		for _, name := range []string{defect[0], defect[0] + "!stub", defect[0] + "!stub"} {
			f.must(c.Handle(f.Context(), bytes.Replace(event(name), []byte(defect[1]), []byte(defect[2]), 1)))
		}
	}
	f.deliver(c, "a2 b2 c2")
	f.want(c, "z1 a2 b2 c2", "")
	f.wantMetrics(c, "inbox_events_total [test quarantined] 3")
}

// Any producer can write a stub, and it may remove a dead letter.
func testStubIsLogged(f *fixture) {
	var log strings.Builder
	c := f.connect(inbox.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	stub := bytes.Replace(event("a1!stub"), []byte(`"total":1`), []byte(`"reason":"no currency"`), 1)
	f.must(c.Handle(f.Context(), stub))
	if got := log.String(); !strings.Contains(got, "level=WARN") || !strings.Contains(got, "no currency") || !strings.Contains(got, string(stub[13:49])) {
		f.Errorf("logged %q", got)
	}
}

func testStubOfARetry(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!child a2 a1!stub")
	f.fixed.Store(true)
	f.eventually(func() bool { return len(f.letters(c)) == 0 && f.text(`SELECT count(*) FROM inbox_retries`) == "0" })
	f.want(c, "a2", "")
}

// The first event is dead by the consumer's fault, and the producer has used its version twice.
func testReusedVersion(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!panic a1' a2")
	f.fixed.Store(true)
	f.must(c.Replay(f.Context(), f.letters(c)[0].ID))
	f.want(c, "a1 a2", "a1:stale")
}

// A correction has the time of its faulty event. Only its id shows that it cannot have been pruned.
func testOldCorrection(f *fixture) {
	for order, want := range map[inbox.Order][2]string{inbox.Consecutive: {"a1 a2", "a1:stale"}, inbox.AnyOrder: {"a1 a2 a1'", ""}} {
		f.reset()
		c := f.connect(inbox.Options{Order: order, TooOld: inbox.StopTooOld})
		f.deliver(c, "a1 a2")
		f.exec(`DELETE FROM inbox; UPDATE inbox_aggregates SET first_seen = now() - interval '20 days'`)
		correction := event("a1'")
		copy(correction[13:49], envelope.NewEventID())
		f.must(c.Handle(f.Context(), correction))
		f.want(c, want[0], want[1])
	}
}

// An event may be received before its own time. Its id is then pruned before those of older events.
func testFastClock(f *fixture) {
	c := f.connect(inbox.Options{Order: inbox.AnyOrder, TooOld: inbox.StoreTooOld})
	ahead := bytes.Replace(event("a1"), []byte("2020-01-01T00:00:00"), []byte("2025-01-01T00:00:05"), 1)
	f.must(c.Handle(f.Context(), ahead))
	f.exec(`DELETE FROM inbox; UPDATE inbox_aggregates SET first_seen = '2025-01-01T00:00:00Z';
		INSERT INTO inbox VALUES ('test', gen_random_uuid(), '2025-01-01T00:00:01Z')`)
	f.must(c.Handle(f.Context(), ahead))
	f.want(c, "a1", "a1:stale")
}

// In a rebuild from an old snapshot no id is missing, so an old event is not taken for a duplicate.
func testLateCorrection(f *fixture) {
	c := f.connect(inbox.Options{Order: inbox.Increasing})
	f.deliver(c, "a1")
	f.exec(`UPDATE inbox SET received_at = '2019-01-01'; UPDATE inbox_aggregates SET first_seen = '2019-01-01'`)
	f.deliver(c, "a3 a2'")
	f.want(c, "a1 a3", "a2:stale")
}

func testTooOld(f *fixture) {
	const prune = `DELETE FROM inbox; UPDATE inbox_aggregates SET first_seen = now() - interval '20 days'`
	stops := func(c consumer, name string) {
		f.Helper()
		if err := c.Handle(f.Context(), event(name)); !errors.Is(err, inbox.ErrTooOld) {
			f.Errorf("%s: got %v, want ErrTooOld", name, err)
		}
	}
	options := inbox.Options{Order: inbox.AnyOrder, TooOld: inbox.StopTooOld, Types: []string{"order.paid"}}
	c := f.connect(options)
	f.deliver(c, "a3 a1 b1 b2!panic") // a first run on old events
	f.exec(`UPDATE inbox SET received_at = now() - interval '20 days'; UPDATE inbox_aggregates SET first_seen = now() - interval '20 days'`)
	f.deliver(c, "a1 a2") // no id is pruned yet
	f.exec(prune)
	stops(c, "a1")
	stops(c, "a3@2")
	stops(c, "b1") // not parked, to be applied later
	f.deliver(c, "a2? a4 c1")
	f.want(c, "a3 a1 b1 a2 a4 c1", "b2:dead")

	options.Retention = 100 * inbox.DefaultRetention // does not bring the ids back
	stops(f.connect(options), "a1")

	options.TooOld = inbox.StoreTooOld
	c = f.connect(options)
	f.deliver(c, "a1 a1 a5")
	f.want(c, "a3 a1 b1 a2 a4 c1 a5", "b2:dead a1:stale")
	f.must(c.Force(f.Context(), f.letters(c)[1].ID))
	f.deliver(f.connect(inbox.Options{Order: inbox.AnyOrder}), "a3")
	f.want(c, "a3 a1 b1 a2 a4 c1 a5 a1 a3", "b2:dead")

	f.reset()
	c = f.connect(inbox.Options{TooOld: inbox.StopTooOld})
	f.deliver(c, "a1 a2")
	f.exec(prune)
	f.deliver(c, "a1 a2 a3") // the version tells
	stops(c, "a2@2")
	f.want(c, "a1 a2 a3", "")
}
