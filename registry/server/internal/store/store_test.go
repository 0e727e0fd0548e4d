package store

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func open(t *testing.T, location string) *Store {
	t.Helper()
	s, err := Open(t.Context(), location)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func record(name, value string) Record { return Record{Key{Kind: "k", Name: name}, value} }

func put(t *testing.T, s *Store, records ...Record) (Position, error) {
	return s.Write(t.Context(), Position{}, func(Changes) ([]Record, error) { return records, nil })
}

func values(c Changes) map[string]string {
	m := map[string]string{}
	for _, r := range c.Records {
		m[r.Name] = r.Value
	}
	return m
}

func wantAll(t *testing.T, s *Store, want map[string]string) {
	t.Helper()
	if got := values(must(s.Read(t.Context(), Position{}))); !maps.Equal(got, want) {
		t.Errorf("the store holds %v, want %v", got, want)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

type suite map[string]func(t *testing.T, fresh func(testing.TB) string)

func (s suite) run(t *testing.T, fresh func(testing.TB) string) {
	for name, test := range s {
		t.Run(name, func(t *testing.T) { test(t, fresh) })
	}
}

func bothStores() suite {
	return suite{"changes": testChanges, "set back": testSetBack, "formats": testFormats, "backup": testBackup}
}

func TestSQLite(t *testing.T) {
	s := bothStores()
	s["second server"], s["full disk"], s["removed file"] = testSecondServer, testFullDisk, testRemovedFile
	s.run(t, func(t testing.TB) string { return filepath.Join(t.TempDir(), "a b#%c") })
}

func TestPostgreSQL(t *testing.T) {
	s := bothStores()
	s["first start of many"], s["durable"] = testFirstStart, testDurable
	s.run(t, pgtest.New(t, "synchronous_commit=off").Database)
}

func TestPgBouncer(t *testing.T) {
	cluster := pgtest.Shared(t)
	pooler := cluster.PgBouncer(t)
	s := suite{"changes": testChanges, "backup": testBackup, "first start of many": testFirstStart}
	s.run(t, func(t testing.TB) string { return pooler.URL(cluster.Database(t)) })
}

func testChanges(t *testing.T, fresh func(testing.TB) string) {
	s := open(t, fresh(t))
	first := must(put(t, s, record("a", "0"), record("b", "2"), record("a", "1")))
	second := must(put(t, s, record("b", ""), record("c", "3")))
	want := map[string]string{"b": "", "c": "3"}
	if got := must(s.Read(t.Context(), first)); got.Position != second || !maps.Equal(values(got), want) {
		t.Errorf("Read returned %+v", got)
	}
	_, err := s.Write(t.Context(), first, func(missed Changes) ([]Record, error) {
		if missed.Position != second || !maps.Equal(values(missed), want) {
			t.Errorf("Write passed %+v", missed)
		}
		return []Record{record("d", "4")}, errors.New("refused")
	})
	wantError(t, err, "refused")
	_, err = put(t, s, record("e\x00", "5"), record("f", "6"))
	wantError(t, err, "NUL")
	if got := must(s.Read(t.Context(), second)); got.Position != second || got.Records != nil {
		t.Errorf("failed writes left %+v", got)
	}
	for i := range historyLength/commitLength + 1 {
		must(put(t, s, record("c", fmt.Sprint(i))))
	}
	if got := must(s.Read(t.Context(), second)); len(got.Records) != 1 {
		t.Errorf("a reader behind the history got %+v", got)
	}
}

func testSetBack(t *testing.T, fresh func(testing.TB) string) {
	s := open(t, fresh(t))
	diverged := func(what string, s *Store, from Position) {
		t.Helper()
		_, read := s.Read(t.Context(), from)
		_, written := s.Write(t.Context(), from, func(Changes) ([]Record, error) { return []Record{record("x", "0")}, nil })
		if !errors.Is(read, ErrDiverged) || !errors.Is(written, ErrDiverged) {
			t.Fatalf("%s: Read returned %v, and Write %v", what, read, written)
		}
	}
	kept := must(put(t, s, record("a", "1")))
	lost := must(put(t, s, record("b", "2")))
	must(s.db.Exec(`DELETE FROM evctl_registry_records WHERE name = 'b'`))
	must(s.db.Exec(`UPDATE evctl_registry SET revision = $1, history = $2`, kept.Revision, kept.commit))
	positions := []Position{kept}
	for i := range 2*historyDepth + 2 { // below, at and above the lost revision, then beyond the head's history
		if i < 3 || i > historyDepth-3 && i < historyDepth+3 {
			diverged(fmt.Sprint(i, " later writes"), s, lost)
		}
		positions = append(positions, must(put(t, s, record("b", "3"))))
	}
	diverged("many later writes", s, lost)
	for _, p := range positions {
		must(s.Read(t.Context(), p))
		must(s.Write(t.Context(), p, func(Changes) ([]Record, error) { return nil, nil }))
	}
	wantAll(t, s, map[string]string{"a": "1", "b": "3"})

	other := open(t, fresh(t))
	diverged("another store", s, must(other.Read(t.Context(), Position{})).Position)
	diverged("a new store", other, kept)
	must(s.db.Exec(`DELETE FROM evctl_registry`))
	diverged("an emptied store", s, kept)
}

type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	e.read += len(p)
	return len(p), nil
}

func TestBackupWithoutLineEnds(t *testing.T) {
	for start, limit := range map[string]int{"": maxHeader, `{"evctlRegistryBackup":1}` + "\n": maxRecord} {
		rest := new(endless)
		if _, err := ReadBackup(io.MultiReader(strings.NewReader(start), rest)); err == nil || rest.read > 3*limit {
			t.Errorf("read %d bytes after %q: %v", rest.read, start, err)
		}
	}
}

func testFormats(t *testing.T, fresh func(testing.TB) string) {
	if len(migrations()) != Format {
		t.Fatalf("%d migrations lead to format %d", len(migrations()), Format)
	}
	location := fresh(t)
	s := open(t, location)
	must(put(t, s, record("a", "1")))
	update := `UPDATE evctl_registry_records SET value = value || '0'`
	wantError(t, s.migrate(t.Context(), append(migrations(), []string{update, "NONSENSE"})), "NONSENSE")
	wantAll(t, s, map[string]string{"a": "1"})
	for range 2 {
		if err := s.migrate(t.Context(), append(migrations(), []string{update})); err != nil {
			t.Fatal(err)
		}
	}
	var value string
	if err := s.db.QueryRow(`SELECT value FROM evctl_registry_records`).Scan(&value); value != "10" {
		t.Errorf("the migration left %q, %v", value, err)
	}
	_, err := put(t, s, record("b", "2"))
	wantError(t, err, "upgrade evctl")
	_, err = s.Read(t.Context(), Position{})
	wantError(t, err, "upgrade evctl")
	s.Close()
	_, err = Open(t.Context(), location)
	wantError(t, err, "upgrade evctl")
}

func testBackup(t *testing.T, fresh func(testing.TB) string) {
	location := fresh(t)
	s := open(t, location)
	want, records := map[string]string{}, []Record{record("removed", "")}
	for i := range 2*recordsPerInsert + 1 {
		r := record(fmt.Sprint("<é>", i), `{"text":"\u003c\n"}`)
		want[r.Name], records = r.Value, append(records, r)
	}
	must(put(t, s, records...))
	var out bytes.Buffer
	must(s.Write(t.Context(), Position{}, func(Changes) ([]Record, error) { // a write in progress does not hold up a backup
		return nil, Backup(t.Context(), location, &out)
	}))
	backup, target := out.String(), fresh(t)
	restore := func(location, text string) error {
		records, err := ReadBackup(strings.NewReader(text))
		if err != nil {
			return err
		}
		return Restore(t.Context(), location, records)
	}
	for damaged, text := range map[string]string{
		"":                     "not a backup",
		backup[:len(backup)/2]: "truncated",
		backup[:strings.Index(backup, `{"sha256`)]: "truncated",
		backup + backup:                          "checksum",
		strings.Replace(backup, "<é>", "x", 1):   "checksum",
		strings.Replace(backup, ":1}", ":9}", 1): "upgrade evctl",
	} {
		wantError(t, restore(target, damaged), text)
	}
	for _, target := range []string{target, t.TempDir()} {
		if err := restore(target, "\uFEFF"+strings.ReplaceAll(backup, "\n", "\r\n")); err != nil {
			t.Fatal(err)
		}
		wantError(t, restore(target, backup), "not empty")
		wantAll(t, open(t, target), want)
	}
	if Backup(t.Context(), fresh(t), &out) == nil {
		t.Error("a backup of a store that does not exist succeeded")
	}
}

func testSecondServer(t *testing.T, fresh func(testing.TB) string) {
	location := fresh(t)
	first := open(t, location)
	_, err := Open(t.Context(), location)
	wantError(t, err, "in use")
	var synchronous int
	if err := first.db.QueryRow(`PRAGMA synchronous`).Scan(&synchronous); synchronous != 2 {
		t.Errorf("synchronous is %d, %v; want 2, FULL", synchronous, err)
	}
	first.Close()
	if second := open(t, location); second.ID() != first.ID() {
		t.Errorf("the id changed from %s to %s", first.ID(), second.ID())
	}
}

func testFullDisk(t *testing.T, fresh func(testing.TB) string) {
	s := open(t, fresh(t))
	s.db.SetMaxOpenConns(1) // the limit on pages belongs to a connection, and ends with it
	must(s.db.Exec(`PRAGMA max_page_count = 1`))
	large := record("b", strings.Repeat("1", 1<<16))
	_, err := put(t, s, large, record("a", "1"))
	wantError(t, err, "full")
	wantAll(t, s, nil)
	must(put(t, s, large))
}

func testRemovedFile(t *testing.T, fresh func(testing.TB) string) {
	location := fresh(t)
	s := open(t, location)
	if err := os.Remove(filepath.Join(location, databaseFile)); err != nil {
		t.Skipf("this system does not remove open files: %v", err)
	}
	if _, err := put(t, s, record("a", "1")); err == nil {
		t.Error("a write to a removed file was acknowledged")
	}
}

func testFirstStart(t *testing.T, fresh func(testing.TB) string) {
	location := fresh(t)
	var nodes sync.WaitGroup
	for range 4 {
		nodes.Go(func() {
			if s, err := Open(t.Context(), location); err != nil {
				t.Error(err)
			} else {
				s.Close()
			}
		})
	}
	nodes.Wait()
}

func testDurable(t *testing.T, fresh func(testing.TB) string) {
	var setting string
	err := open(t, fresh(t)).transact(t.Context(), func(conn *sql.Conn) (bool, error) {
		return false, conn.QueryRowContext(t.Context(), `SHOW synchronous_commit`).Scan(&setting)
	})
	if setting != "on" {
		t.Errorf("synchronous_commit is %q, %v", setting, err)
	}
}

func TestErrorsHoldNoPassword(t *testing.T) {
	for _, location := range []string{"mysql://u:secret@127.0.0.1/d", "postgres://u:secret%zz@127.0.0.1:x/d"} {
		if _, err := Open(t.Context(), location); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("Open(%q): %v", location, err)
		}
	}
}
