package upkeep

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// A watched outbox has had a first run, which has seen the slot and kept the old partition.
type watched struct {
	connector
	server *pgtest.Server
	role   string // of the runs, as a parameter of the URL
}

func newWatched(t *testing.T, mayMark bool) *watched {
	server := pgtest.New(t, "wal_level=logical", "wal_sender_timeout=0")
	f := newFixture(t, &server.Cluster, capturedTable+oldPartition+at(capturedRow, oldTime))
	f.exec(`CREATE ROLE cron LOGIN IN ROLE pg_read_all_stats; GRANT CREATE ON SCHEMA public TO cron;
		ALTER TABLE outbox OWNER TO cron; ALTER TABLE "Old one" OWNER TO cron; COMMENT ON TABLE outbox IS 'Ledger''s 100%'`)
	w := &watched{f.startConnector(), server, "&user=cron"}
	f.exec(`INSERT INTO outbox SELECT gen_random_uuid(), ` + oldTime + `, 'ledger', n, 'entry_posted', '{"aggregate_version": 1}' FROM generate_series(2, 500) n`)
	f.await(`SELECT total_bytes > 50000 FROM pg_stat_replication_slots`)
	f.Retention = new(100 * 365 * 24 * time.Hour)
	report, err := w.run()
	f.must(err)
	grant := regexp.MustCompile(`GRANT .*;`).FindString(strings.Join(report.Findings().Notes(), "\n"))
	if grant == "" || report.Overdue() {
		f.Fatalf("want a GRANT and no finding: %q, %s", report.Notes(), f.output(report, nil))
	}
	if mayMark {
		f.exec(grant)
		if report, err := w.run(); err != nil || len(report.Notes()) > 0 {
			f.Fatal(report.Notes(), err)
		}
	}
	f.Retention = nil
	return w
}

func (w *watched) run() (Report, error) {
	pool := w.connect(w.role)
	defer pool.Close()
	return Run(w.Context(), pool, "", w.Options)
}

func (w *watched) stop() {
	w.conn.Conn().Close()
	w.await(`SELECT NOT active FROM pg_replication_slots`)
}

func (w *watched) replaceSlot() {
	w.stop()
	w.exec(`SELECT pg_drop_replication_slot(current_database())`)
	w.connector = w.startConnector()
}

func (w *watched) crash() {
	w.must(w.server.Restart())
	w.pool.Reset()
	w.connector = w.resumeConnector()
}

func (w *watched) restart() {
	w.stop()
	w.server.Stop()
	w.crash() // only starts the server
}

func (w *watched) promote() {
	standby, err := w.server.Standby()
	w.must(err)
	w.Cleanup(standby.Close)
	w.url = strings.Replace(w.url, w.server.Addr, standby.Addr, 1)
	w.pool = w.connect("")
	w.exec(`SELECT pg_promote()`)
	w.connector = w.startConnector()
}

// doubtID returns the id that a run offers for a confirmation.
func (w *watched) doubtID() string {
	_, id, _ := strings.Cut(w.output(w.run()), "--confirm-slot ")
	return id
}

func TestSlotBetweenTwoRuns(t *testing.T) {
	reset := func(w *watched) { w.exec(`SELECT pg_stat_reset_replication_slot(NULL)`) }
	migrate := func(w *watched) { w.exec(`COMMENT ON TABLE outbox IS 'Ledger''s 100%'`) }
	for name, test := range map[string]struct {
		between func(*watched)
		cause   string
	}{
		"new slot":                {(*watched).replaceSlot, "those of a new slot"},
		"promoted standby":        {(*watched).promote, "promoted"},
		"crash":                   {(*watched).crash, "as by a crash"},
		"new slot and a reset":    {func(w *watched) { w.replaceSlot(); reset(w) }, "were reset"},
		"doubt and a crash":       {func(w *watched) { w.replaceSlot(); w.doubtID(); w.crash() }, "those of a new slot"},
		"doubt and a new comment": {func(w *watched) { w.replaceSlot(); w.doubtID(); migrate(w) }, "may have skipped events"},
		"new comment":             {migrate, ""},
		"hidden statistics":       {func(w *watched) { w.exec(`REVOKE ALL ON pg_stat_replication_slots FROM PUBLIC`); w.replaceSlot() }, "no statistics"},
		"clean restart":           {(*watched).restart, ""},
		"reset":                   {reset, ""},
	} {
		for role, mayMark := range map[string]bool{"with the right to mark": true, "without": false} {
			t.Run(name+"/"+role, func(t *testing.T) {
				t.Parallel()
				w := newWatched(t, mayMark)
				test.between(w)
				w.follow()
				if test.cause != "" {
					w.DryRun = true
					w.expect(w.run, "overdue", test.cause)
					w.DryRun = false
					w.Ahead = new(8 * 24 * time.Hour)
					w.expect(w.run, "overdue", "created outbox_")
					w.expect(w.run, "overdue", test.cause)
					w.ConfirmSlot = w.doubtID()
				}
				w.expect(w.run, "dropped", "")
				if got := w.text(`obj_description('outbox'::regclass, 'pg_class')`); !strings.HasPrefix(got, "Ledger's 100%\n"+recordPrefix) {
					t.Errorf("comment: %s", got)
				}
			})
		}
	}
}

func TestConfirmationEndsOnlyItsOwnDoubt(t *testing.T) {
	w := newWatched(t, true)
	w.replaceSlot()
	w.ConfirmSlot = w.doubtID()
	w.replaceSlot()
	w.follow()
	w.expect(w.run, "overdue", "a new slot")
	w.expect(w.run, "overdue", "a new slot")
}

func TestNewSlotWhileTheLockIsAwaited(t *testing.T) {
	w := newWatched(t, true)
	w.SlotTimeout = patient
	writer := w.open(`LOCK TABLE "Old one" IN ROW EXCLUSIVE MODE`)
	run := w.start()
	w.awaitLock("NOT granted")
	w.replaceSlot()
	go func() {
		for w.confirm() == nil {
			time.Sleep(pollInterval)
		}
	}()
	w.must(writer.Rollback(w.Context()))
	w.expect(run, "overdue", "a new slot")
}

func TestRecoveryEndsADoubt(t *testing.T) {
	w := newWatched(t, true)
	for range 2 { // the second slot comes before any run has seen the recovered one
		w.replaceSlot()
		w.expect(w.run, "overdue", "a new slot")
		w.stop()
		options := outbox.RecoverOptions{Slot: w.Slot, Confirm: func(outbox.Plan) error { return nil }}
		options.Since, options.Topic = time.Date(2020, 1, 1, 12, 0, 0, 0, time.UTC), strings.ToLower
		w.must(outbox.Recover(w.Context(), pavedroad.FromPGX(w.pool), &sink{}, options))
		w.must(RememberSlot(w.Context(), w.pool, "", w.Slot))
	}
	w.resumeConnector().follow()
	w.expect(w.run, "dropped", "")
}
