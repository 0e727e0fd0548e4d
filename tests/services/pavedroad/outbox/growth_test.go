//go:build trials

package outbox

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/outbox"
)

var duration = flag.Duration("duration", 10*time.Minute, "of each run of TestGrowth")

const (
	samples        = 20
	holdFrom       = 4 // the old snapshot is held between two samples
	holdUntil      = 8
	growthWriters  = 4
	eventsInCommit = 20
	// Autovacuum and the pruner each work once a minute, so a shorter run shows no steady state.
	shortestJudged = 8 * time.Minute
)

// TestGrowth inserts as fast as it can, and prints the sizes of the tables over time. A run fails if a size in
// its last quarter is a tenth above the highest before. PostgreSQL has its default autovacuum settings.
func TestGrowth(t *testing.T) {
	retention := *duration / 10
	for _, name := range []string{"relay", "pruner"} {
		t.Run(name, func(t *testing.T) {
			s := newSystem(t, &pgtest.New(t, "max_wal_size=2GB").Cluster)
			// The ids expire with the rows, and not after a day, so their pruning is measured too.
			s.exec(fmt.Sprintf(`ALTER TABLE outbox_event_ids ALTER created_at SET DEFAULT now() - interval '24 hours' + interval '%f s'`, retention.Seconds()))
			if name == "relay" {
				s.relay(acknowledger{}, outbox.RelayOptions{})
			} else {
				s.start(outbox.NewPruner(pavedroad.FromPGX(s.pool), outbox.PrunerOptions{Retention: retention}).Run)
			}
			var inserted atomic.Int64
			for writer := range growthWriters {
				s.start(func(ctx context.Context) error { return s.insertAll(ctx, writer, &inserted) })
			}
			s.watchGrowth(&inserted)
		})
	}
}

// An acknowledger leaves the processors to the writers and the database.
type acknowledger struct{}

func (acknowledger) Publish(_ context.Context, messages []outbox.Message) []error {
	return make([]error, len(messages))
}

// insertAll gives each aggregate three versions and no more, which leaves the most dead entries in the unique index.
func (s system) insertAll(ctx context.Context, writer int, inserted *atomic.Int64) error {
	note := strings.Repeat("x", 200)
	for n := 0; ctx.Err() == nil; inserted.Add(eventsInCommit) {
		err := pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) (err error) {
			for range eventsInCommit {
				err = errors.Join(err, s.box.Insert(ctx, tx, topic, paid(n/3*growthWriters+writer, n%3+1, note)))
				n++
			}
			return err
		})
		if err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

func (s system) watchGrowth(inserted *atomic.Int64) {
	parts := []string{"the table", "its indexes", "outbox_event_ids"}
	sizes, start, step := make([][]int64, len(parts)), time.Now(), *duration/samples
	var snapshot pgx.Tx
	var before int64
	fmt.Fprintf(s.Output(), "%6s %9s %9s %9s %11s %7s %8s\n", "time", "inserts/s", "oldest s", "table MB", "indexes MB", "ids MB", "vacuums")
	for i := 1; i <= samples; i++ {
		time.Sleep(time.Until(start.Add(time.Duration(i) * step)))
		var size [3]int64
		var vacuums int64
		must(s, s.pool.QueryRow(s.Context(), `SELECT pg_table_size('outbox'), pg_indexes_size('outbox'), pg_total_relation_size('outbox_event_ids'),
			pg_stat_get_autovacuum_count('outbox'::regclass)`).Scan(&size[0], &size[1], &size[2], &vacuums))
		status, err := s.box.Status(s.Context())
		must(s, err)
		now, remark := inserted.Load(), ""
		if i > holdFrom && i <= holdUntil {
			remark = "  old snapshot"
		}
		fmt.Fprintf(s.Output(), "%6.0f %9.0f %9.1f %9d %11d %7d %8d%s\n", time.Since(start).Seconds(), float64(now-before)/step.Seconds(),
			status.OldestAge.Seconds(), size[0]/1e6, size[1]/1e6, size[2]/1e6, vacuums, remark)
		before = now
		for p := range parts {
			sizes[p] = append(sizes[p], size[p])
		}
		switch i {
		case holdFrom:
			snapshot, err = s.pool.BeginTx(s.Context(), pgx.TxOptions{IsoLevel: pgx.RepeatableRead})
			must(s, err)
			defer snapshot.Rollback(context.Background())
			_, err = snapshot.Exec(s.Context(), `SELECT 1`)
			must(s, err)
		case holdUntil:
			must(s, snapshot.Rollback(s.Context()))
		}
	}
	s.Logf("%d events, %.0f a second", before, float64(before)/duration.Seconds())
	if *duration < shortestJudged {
		s.Logf("growth is not judged in less than %s", shortestJudged)
		return
	}
	for p, part := range parts {
		if earlier, last := slices.Max(sizes[p][:samples*3/4]), slices.Max(sizes[p][samples*3/4:]); last > earlier+earlier/10 {
			s.Errorf("%s: still growing, from %d MB to %d MB", part, earlier/1e6, last/1e6)
		}
	}
}
