package outbox

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/migrations"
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
	db, err := sql.Open("pgx", postgres(t))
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
	for _, table := range migrations.Apply(fstest.MapFS{"1.sql": {Data: []byte(migration)}}, []string{"1.sql"}, nil).Tables {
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
