//go:build record

package released

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/outbox"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
)

func recordRegistry(t *testing.T) {
	dir, data, database := t.TempDir(), t.TempDir(), pgtest.Shared(t).Database(t)
	addUser := []string{binary, "registry", "add-user", "--users", "users.yaml"}
	const password = "a password for this test"
	ops := command(dir, append(addUser, "ops", "--admin", "*", "--password-stdin")...)
	ops.Stdin = strings.NewReader(password)
	check(t, ops.Run())
	token := regexp.MustCompile(`evctl_\w+`).Find(run(t, dir, append(addUser, "depot", "--read", "parcel.*", "--read", "common.*", "--write", "parcel.*")...))
	run(t, dir, append(addUser, "tracking.example", "--read", "*", "--certificate")...)
	run(t, dir, append(addUser, "pipeline", "--read", "*", "--claim", "sub=pipeline")...)
	scannerToken := regexp.MustCompile(`evctl_\w+`).Find(run(t, dir, append(addUser, "scanner", "--register", "parcel.*")...))
	basic := func(password string) string {
		return "Basic " + base64.StdEncoding.EncodeToString([]byte("ops:"+password))
	}
	users := map[string]string{"ops": basic(password), "depot": "Bearer " + string(token), "wrong-password": basic("wrong"), "wrong-token": "Bearer wrong"}
	users["scanner"] = "Bearer " + string(scannerToken)

	requests := must(txtar.ParseFile("testdata/record-registry.txtar")).Files
	send := func(store string, requests txtar.File) (exchanges []exchange) {
		t.Run(requests.Name, func(t *testing.T) { // the server stops with the subtest
			url := servertest.Start(t, binary, store, "--users", filepath.Join(dir, "users.yaml"))
			for line := range strings.Lines(string(requests.Data)) {
				if user, request, _ := strings.Cut(strings.TrimSpace(line), " "); user != "#" {
					exchanges = append(exchanges, exchange{Authorization: users[user], Request: request}.send(t, url))
				}
			}
		})
		return exchanges
	}
	for _, e := range append(send("--data="+data, requests[0]), send("--store="+database, requests[0])...) {
		if e.Status != 200 {
			t.Fatalf("%+v", e)
		}
	}
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	must(w.Write(must(os.ReadFile(filepath.Join(data, "registry.db")))))
	check(t, w.Close())
	check(t, os.WriteFile(filepath.Join(dir, "registry.db.gz"), zipped.Bytes(), 0o644))
	dump(t, database, filepath.Join(dir, "registry.sql"))
	run(t, dir, binary, "registry", "backup", "registry.backup", "--data", data)

	for name, store := range map[string]string{"sqlite.jsonl": "--data=" + data, "postgres.jsonl": "--store=" + database} {
		var answers bytes.Buffer
		for _, e := range send(store, requests[1]) {
			check(t, json.NewEncoder(&answers).Encode(e))
		}
		check(t, os.WriteFile(filepath.Join(dir, name), answers.Bytes(), 0o644))
	}
	check(t, pack("registry.txtar", dir, "A registry in SQLite with its backup, one in PostgreSQL, and the answers of their servers.\nThe credentials are valid only with this users file."))
}

func recordTables(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	s, ctx := newService(t, url, true), t.Context()
	must(s.pool.Exec(ctx, `CREATE TABLE steps (parcel TEXT, name TEXT, vendor_key TEXT, grams INT);
		CREATE TABLE effects (n SERIAL, parcel TEXT, version INT); CREATE TABLE topic (n SERIAL, record TEXT)`))

	const body = `{"grams": 250, "zone": "b"}`
	s.post("expired", expiredKey, body)
	must(s.pool.Exec(ctx, `UPDATE idempotency_keys SET created_at = now() - interval '5 days', expires_at = now() - interval '2 days'`))
	const states = `SELECT string_agg(status, ' ' ORDER BY idem_key) FROM idempotency_keys`
	s.runUntil(s.keys.Run, func() bool { return s.value(states) == "expired" })
	for id, key := range map[string]string{"completed": completedKey, "declined": declinedKey, "retried": retriedKey, "stuck": stuckKey} {
		s.post(id, key, body)
	}
	s.want("the keys", s.value(states), "completed completed in_progress in_progress expired")

	s.insert("rejected", 1)
	s.insert("rejected", 2)
	s.runUntil(s.relay(func(outbox.Message) error { return outbox.ErrRejected }).Run, func() bool { return s.value(`SELECT count(*) FROM outbox`) == "0" })
	s.want("the outbox's dead letters with a reason", s.value(`SELECT array_agg(reason IS NOT NULL ORDER BY seq) FROM outbox_dead_letters`), "{t,f}")
	s.insert("waiting", 1)
	s.insert("waiting", 2)

	deliver := func(record []byte) {
		must(s.pool.Exec(ctx, `INSERT INTO topic (record) VALUES ($1)`, string(record)))
		check(t, s.consumer.Handle(ctx, record))
	}
	for _, e := range []*envelope.Envelope{
		scanned("applied", 1), scanned("applied", 2), scanned("applied", 2), scanned("dead", 1), scanned("dead", 2), scanned("dead", 3),
		scanned("gap", 1), scanned("gap", 3), scanned("discarded", 1), scanned("discarded", 2),
	} {
		deliver(must(s.validator.Marshal(e)))
	}
	letters := must(s.consumer.DeadLetters(ctx, 0, 100))
	check(t, s.consumer.Discard(ctx, letters[len(letters)-1].ID))
	deliver([]byte("no event"))
	s.want("the inbox's dead letters", s.value(`SELECT array_agg(status ORDER BY dead_letter_id) FROM inbox_dead_letters`), "{stale,dead,parked,gap,discarded,malformed}")

	dir := t.TempDir()
	dump(t, url, filepath.Join(dir, "tables.sql"))
	check(t, pack("tables.txtar", dir, "The tables of the library, and those of the service in tables_test.go."))
}

func recordSteps(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	s := newCourier(t, url, true)
	must(s.pool.Exec(t.Context(), `CREATE TABLE pickups (n SERIAL, id TEXT, step TEXT, vendor_key TEXT)`))
	for _, p := range pickups {
		s.want(p.stop, s.order(p.stop, "client").Code, "503")
		s.want(p.stop, s.order(p.stop, "resolver").Code, "503")
	}
	dir := t.TempDir()
	dump(t, url, filepath.Join(dir, "steps.sql"))
	check(t, pack("steps.txtar", dir, "The tables of the library, with the unfinished operations of steps_test.go."))
}

func recordVersions(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	quote := oldQuote{Cents: 450, Lines: []quoteLine{{Discount: 0}, {Discount: 3}}}
	for _, version := range []int{1, 2, 4} {
		s := newInsurer(t, url, true, version, quote)
		must(s.pool.Exec(t.Context(), `CREATE TABLE IF NOT EXISTS policies (n SERIAL, id TEXT, step TEXT)`))
		for _, finisher := range []string{"client", "resolver"} {
			id := fmt.Sprint(finisher, "-", version)
			s.want(id, s.order(id).Code, "503")
		}
	}
	dir := t.TempDir()
	dump(t, url, filepath.Join(dir, "versions.sql"))
	check(t, pack("versions.txtar", dir, "The tables of the library, with the unfinished operations of versions_test.go."))
}

func recordStepLists(t *testing.T) {
	dir := t.TempDir()
	t.Run("shipment", func(t *testing.T) { // the list is written when the subtest ends
		if faults := testShipment(t, dir, "book"); len(faults) > 0 {
			t.Fatal(faults)
		}
	})
	check(t, pack("steplists.txtar", dir, "The steps that idempotencytest recorded for the handler of steplists_test.go."))
}
