package outbox

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

const migration = `
CREATE TABLE a (id serial PRIMARY KEY, x int UNIQUE, y int NOT NULL, z text, UNIQUE (y, z));
ALTER TABLE a DROP COLUMN z, ALTER y DROP NOT NULL, ADD w int NOT NULL;
ALTER TABLE a RENAME x TO v;
CREATE UNIQUE INDEX i ON a (y, w);
ALTER TABLE a DROP CONSTRAINT a_pkey;
ALTER TABLE a ADD PRIMARY KEY USING INDEX i;
CREATE TABLE b (LIKE a INCLUDING ALL);
ALTER TABLE b RENAME TO c;
CREATE TABLE p (id int, day date, PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
CREATE TABLE p1 PARTITION OF p DEFAULT;
DO $$ BEGIN CREATE UNIQUE INDEX ON c (w); END $$;`

func TestMigrationsAgreeWithCatalogue(t *testing.T) {
	db, err := sql.Open("pgx", pgtest.Shared(t).Database(t))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec(migration); err != nil {
		t.Fatal(err)
	}
	var want string
	if err := db.QueryRow(`SELECT string_agg(line, E'\n' ORDER BY line) FROM (
		SELECT format('%s.%s %s', table_name, column_name, (is_nullable = 'NO')::text) COLLATE "C" AS line
		FROM information_schema.columns WHERE table_schema = 'public'
		UNION ALL SELECT format('%s %s %s', tablename, indexname, substring(indexdef FROM '\(.*\)')) COLLATE "C"
		FROM pg_indexes WHERE schemaname = 'public') lines`).Scan(&want); err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, table := range sqlschema.Apply(fstest.MapFS{"1.sql": {Data: []byte(migration)}}, []string{"1.sql"}, nil).Tables {
		for _, c := range table.Columns {
			lines = append(lines, fmt.Sprintf("%s.%s %t", table.Name, c.Name, c.NotNull))
		}
		for _, k := range table.Keys {
			lines = append(lines, fmt.Sprintf("%s %s (%s)", table.Name, k.Name, strings.Join(k.Columns, ", ")))
		}
	}
	slices.Sort(lines)
	if got := strings.Join(lines, "\n"); got != want {
		t.Errorf("got\n%s\nPostgreSQL has\n%s", got, want)
	}
}

// Each step follows the ones before it.
const publicationSteps = `
CREATE SCHEMA s; CREATE SCHEMA r; CREATE TABLE a (id int); CREATE TABLE b (id int); CREATE TABLE s.c (id int); CREATE TABLE r.d (id int)
CREATE TABLE p (day date) PARTITION BY RANGE (day); CREATE TABLE p1 PARTITION OF p DEFAULT
CREATE PUBLICATION listed FOR TABLE a, p WITH (publish = 'insert, Update', publish_via_partition_root)
CREATE PUBLICATION everything FOR ALL TABLES; CREATE PUBLICATION schemas FOR TABLES IN SCHEMA s, r, TABLE b; CREATE PUBLICATION empty
CREATE TABLE s.later (id int)
ALTER PUBLICATION listed ADD TABLE b WHERE (id > 0), s.c (id)
ALTER PUBLICATION listed DROP TABLE b; ALTER PUBLICATION listed ADD TABLE ONLY b
ALTER PUBLICATION listed SET (publish = insert, publish_via_partition_root = off)
ALTER PUBLICATION listed SET (publish = '', publish_via_partition_root = 1)
ALTER PUBLICATION listed SET (publish_via_partition_root = FALSE); ALTER PUBLICATION empty SET (publish_via_partition_root = 'TRUE')
ALTER PUBLICATION listed SET TABLE p; ALTER PUBLICATION listed RENAME TO renamed
ALTER PUBLICATION empty ADD TABLES IN SCHEMA CURRENT_SCHEMA; ALTER PUBLICATION schemas DROP TABLES IN SCHEMA r
ALTER SCHEMA s RENAME TO t
DROP SCHEMA t CASCADE; CREATE SCHEMA t; CREATE TABLE t.e (id int)
DROP TABLE b; CREATE TABLE b (id int); ALTER TABLE p DETACH PARTITION p1
DROP PUBLICATION IF EXISTS everything, absent
DO $$ BEGIN IF NOT EXISTS (SELECT 1 FROM pg_publication WHERE pubname = 'guarded') THEN CREATE PUBLICATION guarded FOR TABLE a; END IF; END $$
DO $$ BEGIN IF NOT EXISTS (SELECT 1 FROM pg_publication WHERE pubname = 'guarded') THEN CREATE PUBLICATION guarded FOR TABLE b; ALTER PUBLICATION guarded ADD TABLE p; END IF; END $$
DO $$ BEGIN CREATE PUBLICATION guarded FOR TABLE b WITH (publish = 'delete'); EXCEPTION WHEN duplicate_object THEN NULL; END $$
DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_publication_tables WHERE pubname = 'guarded' AND tablename = 'b') THEN ALTER PUBLICATION guarded ADD TABLE b; END IF; END $$
DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_publication WHERE pubname = 'executed') THEN EXECUTE 'CREATE PUBLICATION executed FOR TABLE a'; END IF; END $$
DO $$ BEGIN IF to_regclass('a') IS NULL THEN CREATE TABLE a (id int); ALTER PUBLICATION executed ADD TABLE b; END IF; END $$
DO $$ BEGIN IF EXISTS (SELECT FROM pg_publication WHERE pubname = 'guarded') THEN DROP PUBLICATION guarded; END IF; END $$`

func TestPublicationsAgreeWithCatalogue(t *testing.T) {
	db, err := sql.Open("pgx", pgtest.Shared(t).Database(t))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	applied := ""
	for step := range strings.Lines(strings.TrimSpace(publicationSteps)) {
		if _, err := db.Exec(step); err != nil {
			t.Fatal(step, err)
		}
		// pg_publication_tables lists either a partitioned table or its partitions.
		var want string
		if err := db.QueryRow(`SELECT coalesce(string_agg(line, E'\n' ORDER BY line COLLATE "C"), '') FROM (
			SELECT format('%s [%s] %s', pubname, concat_ws(' ', CASE WHEN pubinsert THEN 'insert' END, CASE WHEN pubupdate THEN 'update' END,
				CASE WHEN pubdelete THEN 'delete' END, CASE WHEN pubtruncate THEN 'truncate' END), pubviaroot::text) AS line FROM pg_publication
			UNION ALL SELECT format('%s %s.%s', pubname, schemaname, tablename) FROM pg_publication_tables
			UNION ALL SELECT format('%s filters %s', pubname, relname) FROM pg_publication_rel
				JOIN pg_publication p ON p.oid = prpubid JOIN pg_class c ON c.oid = prrelid WHERE prqual IS NOT NULL OR prattrs IS NOT NULL
			) lines`).Scan(&want); err != nil {
			t.Fatal(err)
		}
		applied += step + ";"
		schema := sqlschema.Apply(fstest.MapFS{"1.sql": {Data: []byte(applied)}}, []string{"1.sql"}, nil)
		if got := publicationLines(schema); got != want {
			t.Errorf("after %s got\n%s\nPostgreSQL has\n%s", step, got, want)
		}
	}
}

func publicationLines(schema *sqlschema.Schema) string {
	var lines []string
	for _, p := range schema.Publications {
		if _, problem := schema.Publication(p.Name); problem != nil {
			lines = append(lines, problem.Message)
		}
		lines = append(lines, fmt.Sprintf("%s %v %t", p.Name, p.Actions, p.ViaRoot))
		for _, table := range schema.Tables {
			if p.Covers(table) && (p.ViaRoot && table.Root() == table || !p.ViaRoot && !table.Partitioned) {
				lines = append(lines, fmt.Sprintf("%s %s.%s", p.Name, table.Schema, table.Name))
			}
		}
		for _, table := range p.Filtered {
			lines = append(lines, p.Name+" filters "+table.Name)
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}
