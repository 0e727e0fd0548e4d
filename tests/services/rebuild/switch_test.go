package rebuild

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

const switchScript = "../../../docs/operations/switch.sql"

// An event is its aggregate, version, epoch and id, then ! if the handler fails or ? for a stub.
// The live consumer discards its first dead letter.
func TestSwitchAfterADiscard(t *testing.T) {
	script, err := os.ReadFile(switchScript)
	check(t, err)
	switchOver := string(script)
	const (
		pruned       = `DELETE FROM billing.inbox; DELETE FROM billing.inbox_dead_letters`
		olderRelease = `DELETE FROM billing.inbox_discards`
	)
	pool, err := pgxpool.New(t.Context(), pgtest.Shared(t).Database(t))
	check(t, err)
	defer pool.Close()
	for _, test := range []struct {
		name, live, then, rebuilt string
		refused                   bool
	}{
		{"applied", "a111! a212", "", "a111 a212", true},
		{"applied, after the retention", "a111! a212", pruned, "a111 a212", true},
		{"applied, and discarded by an older release", "a111! a212", olderRelease, "a111 a212", true},
		{"applied, and stale in the live schema", "a112 a111", "", "a111", true},
		{"applied, and left out by an earlier rebuild", "a111? b112!", "", "a111 b112?", true},
		{"applied before the migration", "a111! a212", `DELETE FROM billing_next.inbox_positions`, "a111 a212", true},
		{"accepted", "a111! a212", "", "a111 a212", false},
		{"a stub", "a111! a212", "", "a111? a212", false},
		{"a correction", "a111! a112", "", "a112", false},
		{"a copy that both have applied", "a111! a111", olderRelease, "a111", false},
		{"a reused id", "a111 b111!", olderRelease + `; DELETE FROM billing.inbox`, "a111 b112", false},
		{"a fork", "a111 a122", `DELETE FROM billing.inbox`, "a111 a122", false},
		{"a record without an id", "a11x a212", "", "a113 a212", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, err := pool.Exec(t.Context(), `DROP SCHEMA IF EXISTS billing, billing_next, billing_old CASCADE`)
			check(t, err)
			live := consume(t, pool, "billing", test.live)
			letters, err := live.DeadLetters(t.Context(), 0, 1)
			check(t, err)
			check(t, live.Discard(t.Context(), letters[0].ID))
			consume(t, pool, "billing_next", test.rebuilt)
			script := test.then + ";" + switchOver
			if test.name == "accepted" {
				script = strings.Replace(script, "'{}'", "'{01920000-0000-7000-8000-000000000001}'", 1)
			}
			_, err = pool.Exec(t.Context(), script)
			if (err != nil) != test.refused || err != nil && !strings.Contains(err.Error(), "billing discarded: 01920000-0000-7000-8000-000000000001") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func consume(t *testing.T, pool *pgxpool.Pool, schema, events string) *inbox.Consumer[pgx.Tx] {
	db := pavedroad.FromPGX(pool).InSchema(schema)
	check(t, pavedroad.Migrate(t.Context(), db, pavedroad.Inbox))
	c := inbox.New(db, inbox.Options{Name: "billing", Logger: slog.New(slog.DiscardHandler)}, func(_ context.Context, _ pgx.Tx, e *envelope.Envelope) error {
		if e.CorrelationID == "!" {
			return inbox.Permanent(errors.New("a bug"))
		}
		return nil
	})
	for e := range strings.FieldsSeq(events) {
		eventType := "posted"
		if e[4:] == "?" {
			eventType = envelope.QuarantinedType
		}
		check(t, c.Handle(t.Context(), fmt.Appendf(nil,
			`{"aggregate_type":"account","aggregate_id":"%c","aggregate_version":%c,"writer_epoch":%c,"event_id":"01920000-0000-7000-8000-00000000000%c","event_type":%q,"correlation_id":%q}`,
			e[0], e[1], e[2], e[3], eventType, e[4:])))
	}
	return c
}
