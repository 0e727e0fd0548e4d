package validate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
)

// The functions write an event as outbox.Insert does, so many hours ago, and a key.
const failoverSetup = `
CREATE FUNCTION put(n int, aggregate text, version int, hours int, epoch int = 1) RETURNS void AS $$
	WITH e AS (SELECT ('00000000-0000-7000-8000-' || lpad(n::text, 12, '0'))::uuid AS id, now() - make_interval(hours => hours) AS at),
	ids AS (INSERT INTO outbox_event_ids SELECT id, 0, at FROM e WHERE hours < 24)
	INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, writer_epoch, type, payload, created_at)
	SELECT id, 'orders', 'order', aggregate, version, epoch, 'order.paid', json_build_object('event_id', id, 'aggregate_type', 'order',
		'aggregate_id', aggregate, 'aggregate_version', version, 'writer_epoch', epoch), at FROM e $$ LANGUAGE sql;
CREATE FUNCTION key(name text, status text, hours_left int = 1) RETURNS void AS $$
	INSERT INTO idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, status, key_has_time, created_at, expires_at)
	VALUES ('t', 'POST /orders', name, '', status, true, '2020-01-01Z', now() + make_interval(hours => hours_left)) $$ LANGUAGE sql;`

// outcome prints the numbers of the lost and the undecided events, the lost keys, and the rules that fire.
func outcome(out report.Report) string {
	numbers := func(events []report.LostEvent) (all []string) {
		for _, e := range events {
			all = append(all, strings.TrimLeft(e.EventID[24:], "0"))
		}
		return all
	}
	var keys []string
	for _, k := range out.Lost.Keys {
		if keys = append(keys, k.Key); k.Repeated {
			keys = append(keys, "repeated")
		}
	}
	rules := map[string]int{}
	for _, f := range out.Findings {
		rules[strings.TrimPrefix(f.Rule, "envelope/")]++
	}
	text := fmt.Sprint(numbers(out.Lost.Events), numbers(out.Lost.Undecided), keys, rules)
	if strings.Contains(fmt.Sprint(out.Notes), "name the old side first") {
		text += " swapped"
	}
	return text
}

func TestLostTailOfAnOutbox(t *testing.T) {
	const shared = `SELECT put(1, 'a', 1, 90), put(2, 'b', 1, 30), put(3, 'b', 2, 5), key('both', 'completed');`
	const tail, relay = `SELECT put(4, 'b', 3, 4), put(5, 'c', 1, 4);`, `DELETE FROM outbox;`
	const correct = `UPDATE outbox SET aggregate_version = -1 WHERE seq = 1; SELECT put(4, 'a', 1, 4);`
	const resumed = `SELECT key('k', 'in_progress'); UPDATE idempotency_keys SET version = 2, recovery_point = 'p', locked_until = created_at WHERE idem_key = 'k';`
	const settled = `status = 'expired', version = version + 1, response_headers = '', locked_until = NULL`
	const completed, retried = `status = 'completed', locked_until = NULL`, `locked_until = to_timestamp(0)`
	const late = `SELECT key('k', 'in_progress', -50);`
	set := func(columns string) string {
		return `UPDATE idempotency_keys SET ` + columns + ` WHERE idem_key = 'k';`
	}
	var databases [2]*pgx.Conn
	for i := range databases {
		conn, err := pgx.Connect(t.Context(), pgtest.Shared(t).Database(t))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(t.Context())
		migrations, _ := pavedroad.MigrationsIn("")
		if _, err := conn.Exec(t.Context(), migrations+failoverSetup); err != nil {
			t.Fatal(err)
		}
		databases[i] = conn
	}
	for _, c := range []struct{ name, old, new, want string }{
		{"nothing is lost", "", `SELECT put(9, 'b', 3, 1, 2)`, "[] [] [] map[]"},
		{"a tail", tail, "", "[4 5] [] [] map[lost-write:2]"},
		{"a version is used again", tail, `SELECT put(9, 'b', 3, 1, 2)`, "[4 5] [] [] map[fork:1 lost-write:2]"},
		{"the new side is pruned", tail, `DELETE FROM outbox WHERE seq < 3`, "[4 5] [] [] map[lost-write:2]"},
		{"all that both had is pruned", tail, `TRUNCATE outbox, outbox_event_ids; SELECT put(9, 'b', 4, 1, 2)`, "[] [1 2 3 4 5] [] map[loss-undecided:1]"},
		{"a relay on the new side", tail, relay, "[4 5] [] [] map[lost-write:2]"},
		{"relays on both sides", tail + relay, relay, "[4 5] [] [] map[lost-write:2]"},
		{"relays, and nothing is lost", relay, relay, "[] [] [] map[]"},
		{"relays, days later", tail + relay + `TRUNCATE outbox_event_ids`, relay, "[] [] [] map[loss-undecided:1]"},
		{"a relay, and a writer that records no ids", tail + `DELETE FROM outbox_event_ids WHERE right(id::text, 1) = '5'`,
			tail + `DELETE FROM outbox_event_ids WHERE right(id::text, 1) = '5';` + relay, "[] [5] [] map[loss-undecided:1]"},
		{"relays, and a writer that records no ids", relay + tail + `DELETE FROM outbox_event_ids WHERE right(id::text, 1) = '5'`,
			tail + `DELETE FROM outbox WHERE seq < 4`, "[] [] [] map[loss-undecided:1]"},
		{"a dead letter", tail + `INSERT INTO outbox_dead_letters SELECT *, 'too large' FROM outbox WHERE seq = 5;` + relay, relay, "[5 4] [] [] map[lost-write:2]"},
		{"keys", `SELECT key('lost', 'completed'), key('open', 'in_progress', -50), key('done', 'completed'), key('expired', 'completed', -50)`,
			`SELECT key('done', 'in_progress'), key('new', 'completed')`, "[] [] [done lost open repeated] map[lost-write:3]"},
		{"a client has retried a lost key", `SELECT key('twice', 'completed')`,
			`SELECT key('twice', 'completed'); UPDATE idempotency_keys SET created_at = now() WHERE idem_key = 'twice'`, "[] [] [twice repeated] map[lost-write:1]"},
		{"each side has completed a key", `SELECT key('twice', 'completed'), key('resumed', 'in_progress')`,
			`SELECT key('twice', 'completed'), key('resumed', 'completed'); UPDATE idempotency_keys SET version = 2 WHERE idem_key <> 'both'`, "[] [] [twice repeated] map[lost-write:1]"},
		{"each side has taken a key over", `SELECT key('twice', 'completed'); UPDATE idempotency_keys SET response_body = 'a' WHERE idem_key = 'twice'`,
			`SELECT key('twice', 'completed'); UPDATE idempotency_keys SET response_body = 'b' WHERE idem_key = 'twice'`, "[] [] [twice repeated] map[lost-write:1]"},
		{"a lost recovery point", `SELECT key('charged', 'in_progress'), key('level', 'in_progress'); UPDATE idempotency_keys SET recovery_point = 'p' WHERE idem_key <> 'both'`,
			`SELECT key('charged', 'in_progress'), key('level', 'in_progress'); UPDATE idempotency_keys SET recovery_point = 'p' WHERE idem_key = 'level'`, "[] [] [charged] map[lost-write:1]"},
		{"resumed, perhaps without its recovery point", `SELECT key('charged', 'in_progress'); UPDATE idempotency_keys SET recovery_point = 'p' WHERE idem_key = 'charged'`,
			`SELECT key('charged', 'in_progress'); UPDATE idempotency_keys SET version = 2, recovery_point = 'p' WHERE idem_key = 'charged'`, "[] [] [charged repeated] map[lost-write:1]"},
		{"completed by its first owner, after a lost step", `SELECT key('charged', 'in_progress'); UPDATE idempotency_keys SET recovery_point = 'p' WHERE idem_key <> 'both'`, `SELECT key('charged', 'completed')`, "[] [] [charged repeated] map[lost-write:1]"},
		{"a lost renewal of the first lease", resumed + set(`version = 1, locked_until = now()`), resumed + set(`version = 1`), "[] [] [] map[]"},
		{"resumed and settled on both sides", resumed + set(settled), resumed + set(settled), "[] [] [k repeated] map[lost-write:1]"},
		{"a replicated completion after a takeover", resumed + set(`status = 'completed'`), resumed + set(`status = 'completed'`), "[] [] [] map[]"},
		{"resumed and retried on both sides", resumed + set(retried), resumed + set(retried), "[] [] [k repeated] map[lost-write:1]"},
		{"both sides have pruned a resumed key", late + set(`status = 'expired', version = 2`), late + set(`status = 'expired', version = 2`), "[] [] [] map[]"},
		{"both sides have resumed a key", resumed, resumed + set(`locked_until = now()`), "[] [] [k repeated] map[lost-write:1]"},
		{"the old side has resumed it more often", resumed + set(`version = 3`),
			resumed + `UPDATE idempotency_keys SET status = 'completed'`, "[] [] [k repeated] map[lost-write:1]"},
		{"a replicated takeover", resumed, resumed, "[] [] [] map[]"},
		{"a lost completion was settled", `SELECT key('k', 'completed')`, resumed + set(settled), "[] [] [k repeated] map[lost-write:1]"},
		{"a lost completion is being resumed", `SELECT key('k', 'completed')`, resumed, "[] [] [k repeated] map[lost-write:1]"},
		{"both sides have resumed it to the same response", resumed + set(completed), resumed + set(completed), "[] [] [k repeated] map[lost-write:1]"},
		{"a lost recovery state", resumed + set(`version = 1, recovery_state = '2'`), resumed + set(`version = 1, recovery_state = '1'`), "[] [] [k] map[lost-write:1]"},
		{"an expired key was run again", `SELECT key('k', 'completed', -50)`, `SELECT key('k', 'completed');` + set(`created_at = now()`), "[] [] [k repeated] map[lost-write:1]"},
		{"an expired key is unfinished", `SELECT key('k', 'completed', -50)`, `SELECT key('k', 'in_progress', -50)`, "[] [] [k] map[lost-write:1]"},
		{"settled days after a lost completion", late + set(`status = 'completed'`), late + set(settled), "[] [] [k repeated] map[lost-write:1]"},
		{"resumed after a lost settlement, days ago", late + set(settled), late + set(`status = 'completed', version = 2`), "[] [] [k repeated] map[lost-write:1]"},
		{"a key in the day after its expiry", `SELECT key('k', 'completed', -2)`, "", "[] [] [k] map[lost-write:1]"},
		{"pruned between the two snapshots", late + set(completed+`, expires_at = now() - interval '23:59'`), "", "[] [] [] map[]"},
		{"an opaque key is never deleted", late + set(`status = 'completed', key_has_time = false`), "", "[] [] [k] map[lost-write:1]"},
		{"a settled key is never deleted", late + set(settled), "", "[] [] [k repeated] map[lost-write:1]"},
		{"the first owner outlives a lost takeover", resumed, `SELECT key('k', 'completed')`, "[] [] [k repeated] map[lost-write:1]"},
		{"a lost takeover", resumed, resumed + set(`version = 1`), "[] [] [k] map[lost-write:1]"},
		{"each side has pruned a key", `SELECT key('k', 'completed', -50), key('l', 'expired', -50)`, `SELECT key('k', 'expired', -50), key('l', 'completed', -50)`, "[] [] [] map[]"},
		{"a lost settlement", `SELECT key('k', 'expired')`, `SELECT key('k', 'in_progress')`, "[] [] [k] map[lost-write:1]"},
		{"the sides are swapped", `SELECT put(9, 'c', 1, 1, 2)`, "", "[9] [] [] map[lost-write:1] swapped"},
		{"a lost correction", correct, "", "[4] [] [] map[lost-write:1]"},
		{"a correction outlives its original", correct, correct + `DELETE FROM outbox WHERE seq = 1`, "[] [] [] map[]"},
	} {
		for i, change := range []string{c.old, c.new} {
			if _, err := databases[i].Exec(t.Context(), `TRUNCATE outbox, outbox_dead_letters, outbox_event_ids, idempotency_keys RESTART IDENTITY;`+shared+change); err != nil {
				t.Fatal(c.name, err)
			}
		}
		r := Request{ForkOf: databases[0].Config().ConnString(), Args: []string{databases[1].Config().ConnString()}}
		if out, err := r.Run(t.Context(), nil); err != nil {
			t.Errorf("%s: %v", c.name, err)
		} else if got := outcome(out); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
	url := databases[0].Config().ConnString()
	r := Request{ForkOf: url, Args: []string{url + "&timezone=Asia/Tokyo"}}
	if _, err := r.Run(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "the same database") {
		t.Errorf("a database and itself: %v", err)
	}
	r.Args[0] = databases[1].Config().ConnString()
	for i, step := range []struct {
		side       int
		constraint string
	}{{1, "outbox_epoch_2"}, {0, "outbox_epoch_2"}, {0, "outbox_fence_3"}} {
		if _, err := databases[step.side].Exec(t.Context(), `ALTER TABLE outbox ADD CONSTRAINT `+step.constraint+` CHECK (true)`); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Run(t.Context(), nil); (err != nil) != (i == 1) {
			t.Errorf("with %v: %v; want a refusal only while both are open in epoch 2", step, err)
		}
	}
}
