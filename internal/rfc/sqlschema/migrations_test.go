package sqlschema

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/files/diskcache"
)

func TestApply(t *testing.T) {
	const create, key, drop = "CREATE TABLE t (a int);\n", "CREATE UNIQUE INDEX ON t (a);\n", "DROP TABLE t;\n"
	cache := diskcache.Open(t.TempDir(), 1<<20)
	for name, test := range map[string]struct {
		files []string
		want  string
	}{
		"tern":           {[]string{"2_a.sql", create + "---- create above / drop below ----\n" + drop, "10_b.sql", key}, "t_a_idx"},
		"goose":          {[]string{"2_a.sql", "\ufeff-- +goose Up\r\n" + create + "-- +goose Down\r\n" + drop, "10_b.sql", key}, "t_a_idx"},
		"sql-migrate":    {[]string{"1.sql", "-- +migrate Up\n" + create + key + "-- +migrate Down\n" + drop}, "t_a_idx"},
		"golang-migrate": {[]string{"1_a.up.sql", create + key, "2_a.down.sql", drop}, "t_a_idx"},
		"flyway":         {[]string{"V1__a.sql", create, "V1_1__b.sql", key, "U1__a.sql", drop}, "t_a_idx"},
		"prisma":         {[]string{"9_a/migration.sql", create, "10_b/migration.sql", key}, "t_a_idx"},
		"atlas":          {[]string{"1.sql", "-- atlas:txtar\n-- migration.sql --\n" + create + key + "-- down.sql --\n" + drop}, "t_a_idx"},
		"rename":         {[]string{"1.sql", "CREATE TABLE u (a int UNIQUE); ALTER TABLE u RENAME TO t"}, "u_a_key"},
		"template":       {[]string{"1.sql", "CREATE TABLE {{ .Schema }}.t (a int PRIMARY KEY)"}, "t_pkey"},
		"block":          {[]string{"1.sql", create + "DO $$ BEGIN " + key + " END $$"}, "t_a_idx"},
		"condition":      {[]string{"1.sql", create + "DO $$ BEGIN IF random() > 0.5 THEN " + key + " END IF; END $$"}, "unknown"},
		"truncated":      {[]string{"1.sql", create, "2.sql", "ALTER TABLE t ADD"}, "unknown"},
		"too large":      {[]string{"1.sql", create, "2.sql", strings.Repeat(" ", maxBytes+1)}, "unknown"},
	} {
		fsys := fstest.MapFS{}
		for i := 0; i < len(test.files); i += 2 {
			fsys["db/"+test.files[i]] = &fstest.MapFile{Data: []byte(test.files[i+1])}
		}
		files, err := List(fsys, "db")
		if err != nil {
			t.Fatal(err)
		}
		for _, state := range []string{"cold", "warm"} {
			got := "no key"
			if table, problem := Apply(fsys, files, cache).Table("t"); problem != nil {
				got = "unknown"
			} else if table != nil && len(table.Keys) == 1 {
				got = table.Keys[0].Name
			}
			if got != test.want {
				t.Errorf("%s, %s cache: got %s, want %s", name, state, got, test.want)
			}
		}
	}
}
