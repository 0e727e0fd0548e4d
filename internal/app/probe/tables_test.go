package probe

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

const migration = `
CREATE SCHEMA app;
CREATE TABLE app."Keys" ("tenantId" text NOT NULL, key text, gone int, created_at timestamptz, UNIQUE ("tenantId", key) DEFERRABLE);
ALTER TABLE app."Keys" DROP COLUMN gone;
CREATE UNIQUE INDEX some_keys ON app."Keys" (key) WHERE created_at IS NULL;
CREATE UNIQUE INDEX folded ON app."Keys" (lower(key));
CREATE TABLE outbox (id bigint, day date, payload jsonb CHECK (octet_length(payload::text) <= 1024), PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
CREATE TABLE an_old_outbox PARTITION OF outbox FOR VALUES FROM ('2020-01-01') TO ('2021-01-01');
CREATE UNLOGGED TABLE beat (id int NOT NULL);
CREATE TABLE full_rows (id int);
CREATE TABLE owners (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n serial);
ALTER TABLE app."Keys" ADD owner int REFERENCES owners ON DELETE CASCADE;
ALTER TABLE full_rows REPLICA IDENTITY FULL;
CREATE PUBLICATION events FOR TABLE outbox WITH (publish = 'insert', publish_via_partition_root = true);
CREATE TABLE beats (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, note text NOT NULL DEFAULT 'hidden', twice bigint GENERATED ALWAYS AS (2 * id) STORED);
CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
CREATE TRIGGER skip BEFORE INSERT ON beats FOR EACH ROW EXECUTE FUNCTION skip();
CREATE PUBLICATION other FOR TABLE full_rows;
CREATE FUNCTION prune() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
	PERFORM 'password=hidden';
	DELETE FROM owners;
	DELETE FROM app."Keys" WHERE created_at < now() - interval '4 days';
END $$;`

// facts lists what the rules read of a schema.
func facts(s *sqlschema.Schema) (lines []string) {
	add := func(values ...any) { lines = append(lines, fmt.Sprintln(values...)) }
	for _, t := range s.Tables {
		_, problem := s.Table(t.Schema + "." + t.Name)
		add(t.Schema, t.Name, t.PartitionBy, t.Unlogged, t.HasIdentity(), t.Root().Name, problem)
		add(t.Name, s.Diversion(t, "insert") != nil, s.Rehearse("INSERT INTO "+t.Name+" DEFAULT VALUES").Refused)
		for _, c := range t.Columns {
			add(t.Name, "column", c.Name, c.NotNull, c.Assigned(), c.Always, c.Generated)
		}
		for _, k := range t.Keys {
			add(t.Name, "key", k.Columns, k.Primary, k.Deferrable, k.Partial)
		}
		for _, b := range t.Bounds {
			add(t.Name, "bound", b.Column, b.Max)
		}
		for _, p := range s.Publications {
			add(t.Name, "publication", p.Name, p.Covers(t), p.Actions, p.ViaRoot, len(p.Filtered))
		}
	}
	for _, p := range s.Prunes("app.Keys") {
		add("prune", p.Table, p.Interval)
	}
	add(s.Errors)
	return slices.Sorted(slices.Values(lines))
}

func definitionsOf(t *testing.T, migration string) string {
	t.Setenv(DatabaseEnv, pgtest.Shared(t).Database(t))
	var d database
	if err := d.configure(false); err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.ConnectConfig(t.Context(), d.config)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.PgConn().Exec(t.Context(), migration).ReadAll(); err != nil {
		t.Fatal(err)
	}
	text, err := d.definitions(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestDefinitionsHoldNoString(t *testing.T) {
	text := definitionsOf(t, `
CREATE TABLE logins (token text CHECK (token <> 'hidden''s'), "it's" text);
CREATE UNIQUE INDEX some_logins ON logins ("it's") WHERE token <> 'hidden';
CREATE PROCEDURE remote() LANGUAGE plpgsql AS $$ BEGIN
	DELETE FROM logins WHERE token IN (SELECT id FROM dblink('postgres://app:hidden@archive/db', 'select id from done') AS t(id text));
	DELETE FROM logins WHERE token <> 'hidden' AND seen < now() - interval '2 days';
	EXECUTE format('DELETE FROM %I WHERE seen < now()', 'hidden');
END $$;`)
	if s := sqlschema.ApplyText("live", text, nil); strings.Contains(text, "hidden") || len(s.Errors) > 0 || !strings.Contains(text, `("it's")`) {
		t.Errorf("got the errors %v in\n%s", s.Errors, text)
	}
}

func TestTheDatabaseGivesTheSchemaOfItsMigration(t *testing.T) {
	text := definitionsOf(t, migration)
	got, want := facts(sqlschema.ApplyText("live", text, nil)), facts(sqlschema.ApplyText("migration", migration, nil))
	if !slices.Equal(got, want) || !slices.Contains(got, "prune keys 96h0m0s\n") || strings.Contains(text, "hidden") {
		t.Errorf("got\n%s\nwant\n%s\nfrom\n%s", got, want, text)
	}
}
