package sqlschema

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"
)

// statOnly refuses to read a file that is over the limit.
type statOnly struct{ fstest.MapFS }

func (s statOnly) ReadFile(name string) ([]byte, error) {
	if len(s.MapFS[name].Data) > maxBytes {
		return nil, fs.ErrPermission
	}
	return s.MapFS.ReadFile(name)
}

func TestBadInput(t *testing.T) {
	for name, test := range map[string]struct{ text, want string }{
		"empty":      {"", ""},
		"comment":    {"-- nothing", ""},
		"truncated":  {"\nCREATE TABLE t (a int", "1.sql:2:22: syntax error at end of input"},
		"open quote": {"SELECT 1;\nDO $$ BEGIN", "1.sql:2:4: unterminated dollar-quoted string"},
		"MySQL":      {"CREATE TABLE t (\n  a int AUTO_INCREMENT\n) ENGINE=InnoDB;", `1.sql:2:9: syntax error at or near "AUTO_INCREMENT"; migrations are read as PostgreSQL`},
		"template":   {"{{ if .On }}\nCREATE TABLE t (a int);\n{{ end }}", "name a folder of rendered migrations"},
		"binary":     {"CREATE TABLE t (a int);\x00\xff", "1.sql:1:1: "},
		"70 MB":      {strings.Repeat(" ", 70<<20), "1.sql:1:1: 73400320 bytes are over the limit"},
	} {
		fsys := statOnly{fstest.MapFS{"1.sql": {Data: []byte(test.text)}, "2.sql": {Data: []byte("CREATE TABLE other (a int)")}}}
		schema, got := Apply(fsys, []string{"1.sql", "2.sql"}, nil), ""
		for _, e := range schema.Errors {
			got += fmt.Sprintf("%s: %s", e.Position, e.Message)
		}
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
		if other, _ := schema.Table("other"); other == nil {
			t.Errorf("%s: the next file was not applied", name)
		}
		if _, problem := schema.Table("t"); (problem == nil) != (test.want == "") {
			t.Errorf("%s: the problem of table t is %v", name, problem)
		}
	}
}

func FuzzApply(f *testing.F) {
	f.Add("1.sql", "-- +goose Up\n/* a */ CREATE TABLE ${s}.t (a int PRIMARY KEY);\n-- +goose Down\nDROP TABLE t;")
	f.Add("V1_2__a.sql", "DO $$ BEGIN IF to_regclass('t') IS NULL THEN EXECUTE 'CREATE TABLE t (a int)'; END IF; END $$")
	f.Add("1_a.up.sql", "CREATE TABLE t (a int) PARTITION BY LIST (a); CREATE TABLE u PARTITION OF t DEFAULT; ALTER TABLE u ATTACH PARTITION t DEFAULT; CREATE PUBLICATION p FOR TABLE t")
	f.Add("1.sql", "\\set a\nCOPY t FROM stdin;\n1\n\\.\nINSERT INTO t VALUES ('é'); /* /* */ */ SELECT 1\\gexec")
	parseSQL(nil, "SELECT 1") // loading the grammar can take longer than the fuzzer allows one input
	f.Fuzz(func(t *testing.T, name, text string) {
		if !fs.ValidPath(name) || name == "." {
			return
		}
		fsys := fstest.MapFS{"db/" + name: {Data: []byte(text)}}
		files, _ := List(fsys, "db")
		schema := Apply(fsys, files, nil)
		for _, e := range schema.Errors {
			if e.Position.Line < 1 || e.Position.Line > strings.Count(text, "\n")+1 {
				t.Errorf("%s is outside the file", e.Position)
			}
		}
		for _, table := range schema.Tables {
			schema.Table(table.Root().Name)
		}
	})
}
