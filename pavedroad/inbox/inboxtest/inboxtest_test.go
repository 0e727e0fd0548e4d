package inboxtest_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/inbox/inboxtest"
)

func paid(order string, version int, currency string) []byte {
	return fmt.Appendf(nil, `{"event_id":%q,"event_type":"order.paid","aggregate_type":"order","aggregate_id":%q,"aggregate_version":%d,"payload":{"currency":%q}}`,
		envelope.NewEventID(), order, version, currency)
}

type failures struct {
	testing.TB
	count int
}

func (f *failures) Errorf(string, ...any) { f.count++ }

// wrapped runs code around a consumer's Handle.
type wrapped struct {
	inboxtest.Consumer
	before func()
}

func (w wrapped) Handle(ctx context.Context, value []byte) error {
	w.before()
	return w.Consumer.Handle(ctx, value)
}

func TestRun(t *testing.T) {
	pool, err := sql.Open("pgx", pgtest.Shared(t).Database(t))
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	db, dir := pavedroad.FromSQL(pool), t.TempDir()
	if err := errors.Join(pavedroad.Migrate(t.Context(), db, pavedroad.Inbox), os.WriteFile(filepath.Join(dir, "main.go"), nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	var effects int
	permanent := inbox.Permanent(errors.New("no currency"))
	for _, c := range []struct {
		name     string
		onPoison error
		edit     func(*inboxtest.Test)
		want     string // the outcomes of CON-011 and DLQ-001
	}{
		{"correct", permanent, func(*inboxtest.Test) {}, "pass pass"},
		{"poison is retried", errors.New("no currency"), func(*inboxtest.Test) {}, "pass pass"},
		{"poison counts as an outage", pavedroad.Outage(errors.New("no currency")), func(*inboxtest.Test) {}, "pass fail"},
		{"poison is skipped", nil, func(*inboxtest.Test) {}, "pass fail"},
		{"effect before dedup", permanent, func(test *inboxtest.Test) { test.Consumer = wrapped{test.Consumer, func() { effects++ }} }, "fail fail"},
		{"nothing is counted", permanent, func(test *inboxtest.Test) {
			test.Effects = func(context.Context) (int, error) { return 0, nil }
		}, "inconclusive inconclusive"},
		{"empty window", permanent, func(test *inboxtest.Test) { test.Window = nil }, "inconclusive inconclusive"},
		{"no poison", permanent, func(test *inboxtest.Test) { test.Poison = nil }, "pass inconclusive"},
	} {
		t.Run(c.name, func(t *testing.T) {
			test := inboxtest.Test{
				Consumer: inbox.New(db, inbox.Options{Name: c.name, Logger: slog.New(slog.DiscardHandler)}, func(_ context.Context, _ *sql.Tx, e *envelope.Envelope) error {
					if string(e.Payload) == `{"currency":""}` {
						return c.onPoison
					}
					effects++
					return nil
				}),
				Topic: "orders.events", Dir: dir, Evidence: filepath.Join(dir, "reports", "replay.json"),
				Effects: func(context.Context) (int, error) { return effects, nil },
				Window:  [][]byte{paid("a", 1, "EUR"), paid("b", 1, "EUR")},
				Poison:  paid("a", 2, ""), Behind: paid("a", 3, "EUR"), Other: paid("b", 2, "EUR"),
			}
			c.edit(&test)
			failed := &failures{TB: t}
			inboxtest.Run(failed, test)
			text, _ := os.ReadFile(test.Evidence)
			file, err := evidence.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(file.Results[0].Outcome, " ", file.Results[1].Outcome); got != c.want || (failed.count == 0) != (got == "pass pass") || file.Folder != ".." {
				t.Errorf("%d failures and %+v, want %s", failed.count, file, c.want)
			}
		})
	}
}
