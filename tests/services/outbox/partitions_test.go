package outbox

import (
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

func TestPartitionsFromCron(t *testing.T) {
	t.Parallel()
	evctl, url := evctltest.Path(t), pgtest.Shared(t).Database(t)
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	change := func(sql string) {
		t.Helper()
		if _, err := conn.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(code int, text string, flags ...string) string {
		t.Helper()
		cmd := exec.Command(evctl, append([]string{"outbox", "partitions", "--database", url}, flags...)...)
		output, _ := cmd.CombinedOutput()
		if got := cmd.ProcessState.ExitCode(); got != code || !strings.Contains(string(output), text) {
			t.Errorf("%v: want exit code %d and %q, got %d:\n%s", flags, code, text, got, output)
		}
		return string(output)
	}

	expect(2, "no outbox")
	change(`CREATE TABLE outbox (seq bigserial, created_at timestamptz NOT NULL DEFAULT now(), bucket smallint, event_id uuid, aggregate_id bigint,
		aggregate_version bigint, event_type text, schema_version int, payload jsonb, PRIMARY KEY (seq, created_at)) PARTITION BY RANGE (created_at)`)
	var hosts sync.WaitGroup
	for range 4 {
		hosts.Go(func() { expect(0, "", "--ahead", "3h") })
	}
	hosts.Wait()
	change(`INSERT INTO outbox (created_at) VALUES (now() + '2 hours');
		CREATE TABLE old PARTITION OF outbox FOR VALUES FROM (now() - interval '3 hours') TO (now() - interval '2 hours');
		INSERT INTO outbox (created_at) VALUES (now() - interval '3 hours')`)
	expect(1, "unpublished or parked")
	if output := expect(1, "overdue", "--quiet"); strings.Count(output, "\n") != 1 {
		t.Errorf("want only the overdue partition, got:\n%s", output)
	}
	expect(2, "only one slot", "--slot", "first", "--slot", "second")
	expect(0, "its retention ends", "--retention", "5h")
	change(`DELETE FROM outbox`)
	expect(0, "would drop", "--dry-run")
	expect(0, "dropped", "--lock-timeout", "1m")
	change(`BEGIN; LOCK TABLE outbox`)
	expect(3, "lock timeout", "--ahead", "48h", "--lock-timeout", "100ms")
}
