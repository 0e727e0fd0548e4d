package inbox_test

import (
	"bytes"
	"compress/zlib"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/inbox"
)

func TestConsumer(t *testing.T) {
	server := pgtest.New(t)
	for _, name := range []string{"sql", "pgx", "pgx in a schema"} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, &server.Cluster, name != "sql", map[string]string{"pgx in a schema": "road"}[name])
			for _, test := range []struct {
				name string
				run  func(*fixture)
			}{
				{"deliveries", testDeliveries}, {"transient", testTransient}, {"malformed", testMalformed}, {"validation", testValidation}, {"avro", testAvro},
				{"replay", testReplay}, {"force and discard", testForceAndDiscard}, {"commit", testLostCommit}, {"instances", testInstances},
				{"defective stub", testDefectiveStub}, {"too old", testTooOld}, {"late correction", testLateCorrection},
				{"reused version", testReusedVersion}, {"stub in the log", testStubIsLogged}, {"old correction", testOldCorrection}, {"fast clock", testFastClock},
				{"stub of a retry", testStubOfARetry}, {"framed", testFramed},
				{"maintenance", testMaintenance}, {"step aside", testStepAside}, {"last attempt", testLastAttempt}, {"no attempts", testNoAttempts},
				{"early", testEarly}, {"deadline", testDeadline}, {"idle", testIdle}, {"reused id", testReusedID}, {"fork", testFork},
				{"derived key", testDerivedKey}, {"not migrated", testNotMigrated}, {"tenant", testTenant},
				{"shared name", testSharedName}, {"taken over", testTakenOver}, {"context values", testContextValues}, {"slow retry", testSlowRetry},
				{"another consumer's letter", testForeignLetter}, {"values of Run", testValuesOfRun}, {"older duplicate", testOlderDuplicate},
				{"older letter", testOlderLetter}, {"older defect", testOlderDefect}, {"added type", testAddedType}, {"closed connection", testClosedConnection},
				{"older shared queue", testOlderSharedQueue}, {"older fork", testOlderFork},
				{"unread letter", testUnreadLetter}, {"shared name after a restart", testSharedNameAfterRestart}, {"late success", testLateSuccess},
				{"own limit", func(f *fixture) { testOwnLimit(f, "7s") }},
				{"outage", func(f *fixture) { testOutage(f, server) }},
			} {
				t.Run(test.name, func(t *testing.T) {
					f.T = t
					f.reset()
					test.run(f)
				})
			}
		})
	}
}

// Each delivery is made twice, with the same result.
func testDeliveries(f *fixture) {
	corrects := inbox.Options{ApplyCorrections: true}
	for _, test := range []struct {
		options                     inbox.Options
		delivered, applied, letters string
	}{
		{inbox.Options{}, "a1 a2 a2 b1 a4 a5 a3", "a1 a2 b1 a3 a4 a5", ""},
		{inbox.Options{}, "a1 a3 a4 b1", "a1 b1", "a3:gap a4:parked"},
		{inbox.Options{}, "a5", "", "a5:gap"},
		{inbox.Options{MidStream: true}, "a5 a6 a8 a4", "a5 a6", "a8:gap a4:stale"},
		{inbox.Options{Order: inbox.Increasing}, "a2 a5 a3", "a2 a5", "a3:stale"},
		{inbox.Options{Order: inbox.AnyOrder}, "a5 a2 a2", "a5 a2", ""},
		{inbox.Options{Types: []string{"order.paid"}}, "a1? a2 a3?!panic a4", "a2 a4", ""},
		{inbox.Options{}, "a1 a2 a2' a3", "a1 a2 a3", "a2:stale"},
		{inbox.Options{}, "a1 a2 a3 a3@2 a4 a4@2", "a1 a2 a3 a3@2 a4@2", "a3:forked a4:stale"},
		{inbox.Options{}, "a1 a3@2 a2", "a1 a2 a3@2", ""},
		{inbox.Options{}, "a1 a2!permanent a3 b1", "a1 b1", "a2:dead a3:parked"},
		{inbox.Options{Order: inbox.Increasing}, "a2!permanent a7 b3", "b3", "a2:dead a7:parked"},
		{inbox.Options{}, "a1!panic b1!json c1!sql d1!commit e1", "e1", "a1:dead b1:dead c1:dead d1:dead"},
		{inbox.Options{}, "a2!commit a3 a1", "a1", "a2:dead a3:parked"},
		// Stubs.
		{inbox.Options{}, "a1 a2!stub a3 a2", "a1 a3", ""},
		{inbox.Options{}, "a3 a2!stub a1", "a1 a3", ""},
		{inbox.Options{}, "a1 a2!panic a3 a2!stub", "a1 a3", ""},
		{inbox.Options{}, "a2 a3 a2!stub a3!stub a4 a1", "a1 a4", ""},
		{inbox.Options{}, "a1 a1'!stub a2", "a1 a2", ""},
		{inbox.Options{Types: []string{"order.paid", envelope.QuarantinedType}}, "a1!stub a2", "a2", ""},
		{inbox.Options{Types: []string{"order.paid"}}, "a2!stub a3 a1", "a1 a3", ""},
		{inbox.Options{Order: inbox.AnyOrder}, "a5 a2!panic a7 a2!stub a3!stub a3", "a5 a7", ""},
		// Corrections.
		{inbox.Options{}, "a1 a3 a4 a5 a2' a6", "a1 a2' a3 a4 a5 a6", ""},
		{inbox.Options{}, "a1 a2!panic a3 a2'", "a1", "a2:dead a3:parked a2:parked"},
		{corrects, "a1 a2!panic a3 a4 a2' a5", "a1 a2' a3 a4 a5", "a2:stale"},
		{corrects, "a2!panic a2' a3 a1", "a1 a2' a3", "a2:stale"},
		{corrects, "a1!panic a2 a1'!commit", "", "a1:dead a2:parked a1:dead"},
		{corrects, "a1!panic a2 a1'!panic a1''", "a1'' a2", "a1:stale a1:stale"},
		{corrects, "a1 a2!panic a3 a2'@2", "a1", "a2:dead a3:parked a2:parked"},
		{corrects, "a1 a3 a2'@2", "a1", "a3:gap a2:parked"},
		{inbox.Options{ApplyCorrections: true, Order: inbox.Increasing}, "a2!panic a7 a2'", "a2' a7", "a2:stale"},
		{inbox.Options{ApplyCorrections: true, Order: inbox.AnyOrder}, "a5 a2!panic a7 a2'", "a5", "a2:dead a7:parked a2:parked"},
		// A copy in other bytes.
		{inbox.Options{}, "a2 a2!copy a1", "a1 a2", ""},
	} {
		f.reset()
		c := f.connect(test.options)
		for range 2 {
			f.deliver(c, test.delivered)
			f.want(c, test.applied, test.letters)
		}
	}
	other := f.connect(inbox.Options{Name: "other"})
	f.deliver(other, "a1")
	f.want(other, "a1 a2 a1", "")
}

func testTransient(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "c2!timeout")
	for _, name := range []string{"a1!timeout", "b1!deadlock", "c1", "c1"} {
		if err := c.Handle(f.Context(), event(name)); err == nil {
			f.Errorf("%s was acknowledged", name)
		}
	}
	f.want(c, "c1", "c2:gap")
	f.fixed.Store(true)
	f.deliver(c, "a1!timeout b1!deadlock c1")
	f.want(c, "c1 a1 b1 c2", "")
}

func testOutage(f *fixture, server *pgtest.Server) {
	c := f.connect(inbox.Options{})
	server.Crash()
	for _, value := range [][]byte{event("a1"), []byte("bytes")} {
		if c.Handle(f.Context(), value) == nil {
			f.Errorf("%s was acknowledged without a database", value)
		}
	}
	f.must(server.Restart())
	f.eventually(func() bool { return c.Handle(f.Context(), event("a1")) == nil && f.db.Ping() == nil })
	f.db.SetMaxIdleConns(0) // the others are of the old server
	f.want(c, "a1", "")
}

func testMalformed(f *fixture) {
	c := f.connect(inbox.Options{})
	edit := func(name, from, to string) []byte { return bytes.Replace(event(name), []byte(from), []byte(to), 1) }
	values := [][]byte{nil, []byte("\x00\xff"), []byte("null"), []byte("[1]"), event("a1")[:50], event("a0"),
		edit("a1", `"a"`, `"\u0000"`), edit("a1", `"a"`, "\"\xff\""), edit("a1", `"a"`, `"`+strings.Repeat("x", 5000)+`"`),
		edit("b1", "01920000-", ""), edit("c1", "2020-01", "yesterday"), edit("d1", "order.paid", "")}
	for range 2 {
		for _, value := range values {
			f.must(c.Handle(f.Context(), value))
		}
	}
	f.must(c.Handle(f.Context(), append([]byte("\ufeff"), event("a1")...)))
	f.deliver(c, "b2")
	f.want(c, "a1", strings.Repeat("0:malformed ", 9)+"b1:dead c1:dead d1:dead b2:parked")
	list := f.letters(c)
	for i, value := range values {
		if !bytes.Equal(list[i].Record, value) {
			f.Errorf("stored %q, want %q", list[i].Record, value)
		}
	}
	if err := c.Replay(f.Context(), list[0].ID); !errors.Is(err, inbox.ErrNotApplied) || !strings.Contains(err.Error(), "tombstone") {
		f.Errorf("replay of a tombstone: %v", err)
	}
	f.must(c.Discard(f.Context(), list[0].ID))
	if n, err := c.Count(f.Context()); err != nil || n[inbox.Malformed] != 8 || n[inbox.Dead] != 3 || n[inbox.Parked] != 1 {
		f.Errorf("counted %v: %v", n, err)
	}
	if page, err := c.DeadLetters(f.Context(), list[2].ID, 2); err != nil || len(page) != 2 || page[0].ID != list[3].ID {
		f.Errorf("the page is %v: %v", page, err)
	}
}

func (f *fixture) validator() *envelope.Validator {
	files, err := envelope.FromFS(fstest.MapFS{"events/order.paid/1.json": {Data: []byte(`{"type":"object","properties":{"total":{"type":"integer"}},"required":["total"]}`)}})
	f.must(err)
	validator, err := envelope.NewValidator(f.Context(), files, envelope.Options{}, "order.paid")
	f.must(err)
	return validator
}

func testValidation(f *fixture) {
	c := f.connect(inbox.Options{Validator: f.validator(), Types: []string{"order.paid"}})
	newer := strings.NewReplacer(`"total"`, `"added":1,"total"`, `"schema_version":1`, `"schema_version":2`)
	f.must(c.Handle(f.Context(), []byte(newer.Replace(string(event("a1"))))))
	f.must(c.Handle(f.Context(), bytes.Replace(event("b1"), []byte("total"), []byte("sum"), 1)))
	f.deliver(c, "a2? a3 b2")
	f.want(c, "a1 a3", "b1:dead b2:parked")
}

func testReplay(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!permanent a3 a2 a4")
	dead := f.letters(c)[0]
	if dead.ParkedBehindIt != 3 || !strings.Contains(dead.Reason, "no currency") || dead.EventID == "" || dead.WriterEpoch != 1 {
		f.Errorf("the dead letter is %+v", dead)
	}
	if err := c.Replay(f.Context(), dead.ID); !errors.Is(err, inbox.ErrNotApplied) {
		f.Errorf("replay before the fix: %v", err)
	}
	f.fixed.Store(true)
	if err := c.Replay(f.Context(), f.letters(c)[2].ID); !errors.Is(err, inbox.ErrNotApplied) {
		f.Errorf("replay of a parked event: %v", err)
	}
	if err := f.connect(inbox.Options{Name: "other"}).Replay(f.Context(), dead.ID); !errors.Is(err, inbox.ErrNotFound) {
		f.Errorf("replay by another consumer: %v", err)
	}
	f.want(c, "", "a1:dead a3:parked a2:parked a4:parked")
	f.must(c.Replay(f.Context(), dead.ID))
	f.deliver(c, "a1!permanent a2 a5")
	f.want(c, "a1 a2 a3 a4 a5", "")
}

func testForceAndDiscard(f *fixture) {
	c := f.connect(inbox.Options{})
	first := func() int64 { return f.letters(c)[0].ID }
	f.deliver(c, "a3 a4")
	if err := c.Replay(f.Context(), first()); !errors.Is(err, inbox.ErrNotApplied) {
		f.Errorf("replay across a gap: %v", err)
	}
	f.must(c.Force(f.Context(), first()))
	f.deliver(c, "a1")
	f.must(c.Force(f.Context(), first()))
	f.deliver(c, "a1 a5")
	f.want(c, "a3 a4 a1 a5", "")

	f.reset()
	f.deliver(c, "a1!panic a2 b1!panic b2 b1'")
	if err := c.Force(f.Context(), f.letters(c)[1].ID); !errors.Is(err, inbox.ErrNotApplied) {
		f.Errorf("a parked event was forced: %v", err)
	}
	f.must(c.Discard(f.Context(), first()))
	f.must(c.Discard(f.Context(), first()))
	f.deliver(c, "a1!panic b1!panic c2!panic")
	if err := c.Force(f.Context(), first()); !errors.Is(err, inbox.ErrNotApplied) {
		f.Errorf("a poison event was forced: %v", err)
	}
	f.want(c, "a2 b1' b2", "c2:gap")
}

func testLostCommit(f *fixture) {
	c := f.connect(inbox.Options{})
	for i, cut := range []func(){f.proxy.DropCommit, f.proxy.DropCommitReply} {
		name := fmt.Sprint("a", i+1)
		cut()
		if c.Handle(f.Context(), event(name)) == nil {
			f.Errorf("%s was acknowledged without a commit", name)
		}
		f.deliver(c, name)
	}
	f.want(c, "a1 a2", "")
}

// Instances deliver one aggregate at once, in order and shuffled.
func testInstances(f *fixture) {
	var names []string
	for version := range 20 {
		names = append(names, fmt.Sprint("a", version+1))
	}
	var instances errgroup.Group
	for seed := range uint64(4) {
		c, order := f.connect(inbox.Options{}), rand.New(rand.NewPCG(seed, 0)).Perm(len(names))
		instances.Go(func() (err error) {
			for i, shuffled := range order {
				if seed > 1 {
					i = shuffled
				}
				err = errors.Join(err, c.Handle(f.Context(), event(names[i])))
			}
			return err
		})
	}
	f.must(instances.Wait())
	f.want(f.connect(inbox.Options{}), strings.Join(names, " "), "")
}

func testMaintenance(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1 b1!panic c1!panic c2 d1!panic")
	f.must(c.Discard(f.Context(), f.letters(c)[3].ID))
	f.exec(`INSERT INTO inbox SELECT 'test', gen_random_uuid() FROM generate_series(1, 5100);
		INSERT INTO inbox VALUES ('other', gen_random_uuid());
		UPDATE inbox SET received_at = now() - interval '16 days';
		UPDATE inbox_aggregates SET first_seen = now() - interval '16 days';
		UPDATE inbox_dead_letters SET updated_at = now() - interval '16 days';
		INSERT INTO inbox VALUES ('test', gen_random_uuid(), now() - interval '14 days');
		UPDATE inbox_dead_letters SET status = 'parked' WHERE aggregate_id = 'c' -- as an interrupted replay leaves it`)
	f.fixed.Store(true)
	ctx, stop := context.WithCancel(f.Context())
	var running errgroup.Group
	running.Go(func() error { return c.Run(ctx) })
	f.eventually(func() bool { return f.text(effects) == "a1 c1 c2" })
	stop()
	f.must(running.Wait())
	if got := f.text(`SELECT (SELECT count(*) FROM inbox) || ' ' || (SELECT count(*) FROM inbox_dead_letters)`); got != "4 1" {
		f.Errorf("event ids and dead letters after pruning: %s, want 4 1", got)
	}
	f.deliver(c, "a1 a2") // the high-water mark outlives the id
	f.want(c, "a1 c1 c2 a2", "b1:dead")
}

func (f *fixture) eventually(done func() bool) {
	f.Helper()
	for deadline := time.Now().Add(30 * time.Second); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.Fatal("timed out")
		}
	}
}

// Only for its first executions does a connection plan a statement with the arguments, and so cast all of them.
func TestMalformedOnANewConnection(t *testing.T) {
	testMalformed(newFixture(t, pgtest.Shared(t), true, ""))
}

func testFramed(f *fixture) {
	const confluent, glue = "\x00\x00\x00\x00\x07", "\x03\x000123456789abcdef"
	packed := bytes.NewBufferString("\x03\x050123456789abcdef")
	packer := zlib.NewWriter(packed)
	packer.Write(event("a3"))
	packer.Close()
	c := f.connect(inbox.Options{})
	for _, value := range []string{confluent + string(event("a1")), glue + string(event("a2")), packed.String(), string(event("a3"))} {
		f.must(c.Handle(f.Context(), []byte(value)))
	}
	f.want(c, "a1 a2 a3", "")

	// An earlier release has stored a framed event as malformed.
	f.must(c.Handle(f.Context(), []byte(glue[:5])))
	f.exec(fmt.Sprintf(`UPDATE inbox_dead_letters SET record = '\x%[1]x', digest = sha256('\x%[1]x')`, glue+string(event("a4"))))
	f.must(c.Replay(f.Context(), f.letters(c)[0].ID))
	f.want(c, "a1 a2 a3 a4", "")
}
