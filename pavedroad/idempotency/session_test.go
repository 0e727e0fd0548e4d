package idempotency

import (
	"crypto/rand"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

func testSerializable[Tx any](f *fixture[Tx]) {
	s := f.serviceAt(f.url+"&default_transaction_isolation=serializable", 4, Options{})
	var read sync.WaitGroup
	overlap := func() { read.Done(); read.Wait() }
	s.named("/limited", "limited", func(w http.ResponseWriter, r *http.Request) error {
		tx, _ := s.Tx(r.Context())
		var paid int
		if err := driver.QueryRow(r.Context(), s.db.In(tx), []any{&paid}, "SELECT count(*) FROM effects"); err != nil || paid > 0 {
			w.WriteHeader(http.StatusUnprocessableEntity)
			return err
		}
		overlap()
		_, err := s.write(r.Context(), "payout")
		w.WriteHeader(http.StatusCreated)
		return err
	})
	keys, replies := []string{NewKey(), NewKey()}, make(chan reply)
	read.Add(len(keys))
	for _, key := range keys {
		go func() { replies <- s.do(request("/limited", key, "")) }()
	}
	if got := (<-replies).String() + ", " + (<-replies).String(); got != "201, "+conflict && got != conflict+", 201" {
		f.Errorf("got %s", got)
	}
	f.wantEffects("payout")

	// The library's own statements do not make overlapping requests conflict.
	url := createTables(f, f.server, f.open) + "&default_transaction_isolation=serializable"
	s, gates := f.serviceAt(url, 4, Options{}), make(chan *gate, 1)
	s.local(func() { (<-gates).pause() })
	var finish []func()
	for range 3 {
		g := newGate()
		gates <- g
		done := s.start(NewKey())
		<-g.reached
		finish = append(finish, func() { close(g.opened); (<-done).want(f, "201") })
	}
	for _, next := range finish {
		next()
	}
}

func testSession[Tx any](f *fixture[Tx]) {
	f = f.at(createTables(f, f.server, f.open))
	role := "tenant_" + strings.ToLower(rand.Text())
	f.exec(`CREATE ROLE ` + role + `; CREATE SCHEMA shop AUTHORIZATION ` + role + `;
		CREATE TABLE shop.effects (id SERIAL, name TEXT); CREATE TABLE shop.audit (who TEXT);
		CREATE FUNCTION shop.note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (current_user); RETURN NULL; END';
		CREATE CONSTRAINT TRIGGER note AFTER INSERT ON shop.effects INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION shop.note();
		GRANT ALL ON ALL TABLES IN SCHEMA shop TO ` + role + `; GRANT ALL ON ALL SEQUENCES IN SCHEMA shop TO ` + role)
	s := f.service(Options{})
	s.named("/", "order", func(w http.ResponseWriter, r *http.Request) error {
		for step := range 2 {
			tx, err := s.Tx(r.Context())
			must(f, err)
			_, err = s.db.In(tx).Exec(r.Context(), "SET LOCAL search_path = shop; SET LOCAL ROLE "+role)
			must(f, err)
			if s.write(r.Context(), "order"); step == 0 {
				must(f, s.Checkpoint(r.Context(), "ordered", nil))
			}
		}
		w.WriteHeader(http.StatusCreated)
		return nil
	})
	key := NewKey()
	s.post(key).want(f, "201")
	s.post(key).want(f, "201 replayed")
	f.want("SELECT string_agg(who, ' ') FROM shop.audit", role+" "+role)
}

// The connection's search_path selects a set of tables, and the handler leaves both.
func testTwoSchemas[Tx any](f *fixture[Tx]) {
	f = f.at(createTables(f, f.server, f.open))
	must(f, pavedroad.Migrate(f.Context(), f.open(f, f.url, 1).InSchema("Second"), pavedroad.Idempotency))
	s := f.serviceAt(f.url, 1, Options{})
	s.otherRoles.Probe = "SELECT false" // other tests create roles
	s.named("/", "order", func(w http.ResponseWriter, r *http.Request) error {
		tx, _ := s.Tx(r.Context())
		_, err := s.db.In(tx).Exec(r.Context(), "SET LOCAL search_path = pg_catalog")
		w.WriteHeader(http.StatusCreated)
		return err
	})
	for _, schema := range []string{`"Second"`, `"Second"`, "public", `"Second"`} {
		_, err := s.db.Pool().Exec(f.Context(), "SET search_path = "+schema)
		must(f, err)
		key := NewKey()
		s.post(key).want(f, "201")
		s.post(key).want(f, "201 replayed")
		f.want("SELECT status FROM "+schema+".idempotency_keys WHERE idem_key = '"+key+"'", "completed")
	}
}

// testOwnSchema fails on a statement that the driver does not qualify.
func testOwnSchema[Tx any](f *fixture[Tx]) {
	open := func(t testing.TB, url string, size int) pavedroad.DB[Tx] {
		return f.open(t, url, size).InSchema("Paved")
	}
	url := createTables(f, f.server, open)
	for _, test := range []func(*fixture[Tx]){testRenamedRoute[Tx], testPruning[Tx], testLookup[Tx], testDuplicates[Tx], testResolver[Tx]} {
		in := (&fixture[Tx]{T: f.T, server: f.server, open: open}).at(url)
		in.exec("DELETE FROM idempotency_keys; DELETE FROM effects")
		test(in)
	}
}
