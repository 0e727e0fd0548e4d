package inbox_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

func TestBatch(t *testing.T) {
	for i, name := range []string{"sql", "pgx, at once", "pgx in a schema", "sql, at once, not migrated"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, pgtest.Shared(t), strings.HasPrefix(name, "pgx"), map[string]string{"pgx in a schema": "road"}[name])
			f.atOnce = strings.Contains(name, "at once")
			tests := map[string]func(*fixture){
				"equals Handle": func(f *fixture) { testBatchEqualsHandle(f, uint64(i)) }, "transactions": testBatchTransactions,
				"error": testBatchError, "commit": testBatchLostCommit, "instances": testBatchInstances,
				"deadline": testBatchDeadline, "aside": testBatchAside, "too old": testBatchTooOld, "hidden failure": testBatchHiddenFailure,
			}
			if strings.HasSuffix(name, "not migrated") {
				f.exec(`DROP TABLE inbox_positions, inbox_discards; ALTER TABLE inbox_dead_letters DROP wanted, DROP origin_topic`)
				delete(tests, "deadline")
				delete(tests, "aside")
			}
			for name, test := range tests {
				t.Run(name, func(t *testing.T) {
					f.T = t
					f.reset()
					test(f)
				})
			}
		})
	}
}

func batchOf(names string) (records []inbox.Record) {
	for name := range strings.FieldsSeq(names) {
		records = append(records, inbox.Record{Value: event(name)})
	}
	return records
}

func (f *fixture) deliverBatch(c consumer, records []inbox.Record) {
	f.Helper()
	if n, err := c.HandleBatch(f.Context(), records); err != nil || n != len(records) {
		f.Fatalf("handled %d of %d records: %v", n, len(records), err)
	}
}

// state is all that a consumer has written and counted, without times and the stacks of panics.
func (f *fixture) state(c consumer) string {
	queries := []string{
		`SELECT name FROM effects ORDER BY n`,
		`SELECT event_id FROM inbox ORDER BY 1`,
		`SELECT aggregate_id, writer_epoch, aggregate_version FROM inbox_aggregates ORDER BY 1`,
		`SELECT to_jsonb(d) - '{dead_letter_id,first_seen,updated_at,reason,record}'::text[], split_part(reason, E'\n', 1) FROM inbox_dead_letters d ORDER BY dead_letter_id`,
	}
	if f.text(`SELECT to_regclass('inbox_positions') IS NOT NULL`) == "true" {
		queries = append(queries, `SELECT * FROM inbox_positions ORDER BY event_id`)
	}
	state := fmt.Sprintln(c.Collect(f.Context()))
	for _, query := range queries {
		state += f.text(`SELECT coalesce(string_agg(r::text, ' '), '') FROM (`+query+`) r`) + "\n"
	}
	return state
}

// stream returns mostly the next events of some aggregates, and now and then any mishap.
func stream(random *rand.Rand) (records []inbox.Record) {
	const aggregates = "abcdef"
	var versions, epochs [len(aggregates)]int
	for n := range 50 {
		a := random.IntN(len(aggregates))
		name := func(step int, suffix string) []byte {
			versions[a] = max(versions[a]+step, 1)
			return event(fmt.Sprintf("%c%d@%d%s", aggregates[a], versions[a], epochs[a]+1, suffix))
		}
		earlier := event("z1")
		if n > 0 {
			earlier = records[random.IntN(n)].Value
		}
		var value []byte
		switch random.IntN(48) {
		case 0, 1, 2, 3:
			value = earlier
		case 4:
			value = append([]byte(" "), earlier...)
		case 5: // another event's id, in upper case
			value = name(1, "")
			copy(value[13:49], bytes.ToUpper(earlier[min(13, len(earlier)):min(49, len(earlier))]))
		case 6:
			value = name(2, "")
		case 7, 8:
			value = name(-random.IntN(2), "'")
		case 9:
			epochs[a]++
			value = name(random.IntN(2), "")
		case 10, 11:
			value = name(1, []string{"!permanent", "!panic", "!sql", "!commit"}[random.IntN(4)])
		case 12:
			value = name(random.IntN(2), "!stub")
		case 13, 14:
			value = name(1, "?")
		case 15:
			value = bytes.Replace(name(1, ""), []byte("total"), []byte("sum"), 1)
		case 16:
			value = []byte("bytes")
		case 17:
			value = bytes.Replace(name(1, ""), []byte("2020-01"), []byte("yesterday"), 1)
		default:
			value = name(1, "")
		}
		// An id that needs quoting in an array.
		value = bytes.Replace(value, []byte(`"aggregate_id":"f"`), []byte(`"aggregate_id":"{\"é\\, NULL}"`), 1)
		records = append(records, inbox.Record{Value: value, Origin: inbox.Origin{Topic: "orders", Offset: int64(n)}})
	}
	return records
}

func testBatchEqualsHandle(f *fixture, series uint64) {
	validator := f.validator()
	for seed := range *seeds {
		random := rand.New(rand.NewPCG(series, seed))
		options := inbox.Options{Order: inbox.Order(seed % 3), MidStream: random.IntN(3) == 0, ApplyCorrections: (series+seed)%2 == 0}
		if random.IntN(2) == 0 {
			options.Types, options.Validator = []string{"order.paid"}, validator
		}
		records := stream(random)
		f.reset()
		c := f.connect(options)
		for _, r := range records {
			f.must(c.Handle(inbox.WithOrigin(f.Context(), r.Origin), r.Value))
		}
		want := f.state(c)
		for _, most := range []int{8, 4 * len(records)} {
			f.reset()
			c = f.connect(options)
			for rest := records; len(rest) > 0; {
				n := min(random.IntN(most), len(rest))
				f.deliverBatch(c, rest[:n])
				rest = rest[n:]
			}
			if got := f.state(c); got != want {
				f.Fatalf("seed %d, batches below %d:\n%s\nwant:\n%s", seed, most, got, want)
			}
		}
	}
}

func testBatchTransactions(f *fixture) {
	const transactions = `SELECT string_agg(names, ' | ' ORDER BY first) FROM (
		SELECT string_agg(name, ' ' ORDER BY n) AS names, min(n) AS first FROM effects GROUP BY xmin::text) t`
	for delivered, want := range map[string]string{
		"a1 b1 a1 a2 b2? b3 b1":         "a1 b1 a2 b3",
		"a1 b1 c2 a2 b2 c3 a3 b3":       "a1 b1 | a2 b2 | a3 b3",
		"a1 a2 a2@2 b1 b2":              "a1 a2 | a2@2 | b1 b2",
		"a1 a2 b1!panic a3 a4 b2 a5 a6": "a1 a2 | a3 a4 | a5 a6",
	} {
		f.reset()
		f.deliverBatch(f.connect(inbox.Options{Types: []string{"order.paid"}}), batchOf(delivered))
		if got := f.text(transactions); got != want && !(f.atOnce && strings.Contains(delivered, "!")) {
			f.Errorf("%s: committed %q, want %q", delivered, got, want)
		}
	}
}

func testBatchError(f *fixture) {
	c := f.connect(inbox.Options{})
	records := batchOf("a1 b1 a2 b2!outage a3 b3")
	if n, err := c.HandleBatch(f.Context(), records); n != 3 || !errors.Is(err, errVendor) {
		f.Errorf("handled %d: %v", n, err)
	}
	f.want(c, "a1 b1 a2", "")
	f.fixed.Store(true)
	f.deliverBatch(c, records)
	f.want(c, "a1 b1 a2 b2 a3 b3", "")
}

// The handler returns nil, and the failure shows at another event or at COMMIT.
func testBatchHiddenFailure(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliverBatch(c, batchOf("a1 b1!commit a2 b2 a3"))
	for _, names := range []string{"c1 c2 d1!swallow c3", "c1 c2 e1!swallow"} {
		if n, err := c.HandleBatch(f.Context(), batchOf(names)); n != 2 || err == nil {
			f.Errorf("%s: handled %d: %v", names, n, err)
		}
	}
	f.want(c, "a1 a2 a3 c1 c2", "b1:dead b2:parked")
	f.fixed.Store(true)
	f.deliverBatch(c, batchOf("c1 c2 d1!swallow c3"))
	f.want(c, "a1 a2 a3 c1 c2 d1 c3", "b1:dead b2:parked")
}

func testBatchLostCommit(f *fixture) {
	c := f.connect(inbox.Options{})
	f.proxy.DropCommit()
	f.deliverBatch(c, batchOf("a1 a2 b1 b2"))
	f.proxy.DropCommitReply()
	f.deliverBatch(c, batchOf("a3 a4 b3 b4"))
	f.want(c, "a1 a2 b1 b2 a3 a4 b3 b4", "")
}

// Instances meet the aggregates in different orders. A deadlock would be survived, so the log tells.
func testBatchInstances(f *fixture) {
	var instances errgroup.Group
	for seed := range uint64(4) {
		c, random := f.connect(inbox.Options{Logger: f.failAtDeadlock()}), rand.New(rand.NewPCG(seed, 0))
		var names []string
		for version := range 8 {
			for _, a := range random.Perm(26) {
				names = append(names, fmt.Sprintf("%c%d", 'a'+a, version+1))
			}
		}
		instances.Go(func() error {
			for records := range slices.Chunk(batchOf(strings.Join(names, " ")), 26+int(seed)) {
				if _, err := c.HandleBatch(f.Context(), records); err != nil {
					return err
				}
			}
			return nil
		})
	}
	f.must(instances.Wait())
	got := f.text(`SELECT count(*) || ' ' || string_agg(DISTINCT versions, ' ') FROM (
		SELECT string_agg(substr(name, 2), '' ORDER BY n) AS versions FROM effects GROUP BY left(name, 1)) a`)
	if got != "26 12345678" {
		f.Errorf("aggregates and their versions: %s", got)
	}
}

// An event that always meets the caller's deadline steps aside, as it does with Handle.
func testBatchDeadline(f *fixture) {
	c := f.connect(inbox.Options{Retries: pavedroad.RetryPolicy{MinBackoff: time.Hour}})
	records := batchOf("a1 a2 b1!hang a3")
	f.eventually(func() bool {
		ctx, cancel := context.WithTimeout(f.Context(), 500*time.Millisecond)
		defer cancel()
		n, _ := c.HandleBatch(ctx, records)
		records = records[n:]
		return len(records) == 0
	})
	// Under load, an event of a may have met the deadline too.
	if list := f.letters(c); !slices.ContainsFunc(list, func(d inbox.DeadLetter) bool { return d.AggregateID == "b" && d.Status == inbox.Retrying }) ||
		len(strings.Fields(f.text(effects)))+len(list) != 4 {
		f.Errorf("applied %q and left %+v", f.text(effects), list)
	}
}

// A batch does not wait for the lock that a slow retry holds.
func testBatchAside(f *fixture) {
	c := f.connect(inbox.Options{Retries: pavedroad.RetryPolicy{MinBackoff: time.Hour}})
	f.deliver(c, "a1!child")
	retry, err := f.db.Begin()
	f.must(err)
	defer retry.Rollback()
	_, err = retry.Exec(`SELECT FROM inbox_aggregates FOR UPDATE`)
	f.must(err)
	f.deliverBatch(c, batchOf("b1 b2 a2 b3 b4"))
	f.want(c, "b1 b2 b3 b4", "a1:retrying a2:parked")
	if got := f.text(`SELECT count(DISTINCT xmin::text) FROM effects`); got != "2" {
		f.Errorf("%s transactions, want 2", got)
	}
}

func testBatchTooOld(f *fixture) {
	c := f.connect(inbox.Options{Order: inbox.AnyOrder, TooOld: inbox.StopTooOld})
	f.deliverBatch(c, batchOf("a2 a1"))
	f.exec(`DELETE FROM inbox; UPDATE inbox_aggregates SET first_seen = now() - interval '20 days'`)
	if n, err := c.HandleBatch(f.Context(), batchOf("a3 b1 a1 b2")); n != 2 || !errors.Is(err, inbox.ErrTooOld) {
		f.Errorf("handled %d: %v", n, err)
	}
	f.want(c, "a2 a1 a3 b1", "")
}

var seeds = flag.Uint64("seeds", 3, "the streams of TestBatch for each driver")

func (f *fixture) failAtDeadlock() *slog.Logger {
	return slog.New(slog.NewTextHandler(io.Discard, &slog.HandlerOptions{Level: slog.LevelDebug, ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if err, ok := a.Value.Any().(error); ok && driver.State(err) == "40P01" {
			f.Error(err)
		}
		return a
	}}))
}
