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
		"tern":                  {[]string{"2_a.sql", create + "---- create above / drop below ----\n" + drop, "10_b.sql", key}, "t_a_idx"},
		"goose":                 {[]string{"2_a.sql", "\ufeff-- +goose Up\r\n" + create + "-- +goose Down\r\n" + drop, "10_b.sql", key}, "t_a_idx"},
		"sql-migrate":           {[]string{"1.sql", "-- +migrate Up\n" + create + key + "-- +migrate Down\n" + drop}, "t_a_idx"},
		"golang-migrate":        {[]string{"1_a.up.sql", create + key, "1_b.down.sql", drop}, "t_a_idx"},
		"flyway":                {[]string{"V1__a.sql", create, "V1_1__b.sql", key, "U1__a.sql", drop}, "t_a_idx"},
		"prisma":                {[]string{"9_a/migration.sql", create, "10_b/migration.sql", key}, "t_a_idx"},
		"atlas":                 {[]string{"1.sql", "-- atlas:txtar\n-- migration.sql --\n" + create + key + "-- down.sql --\n" + drop}, "t_a_idx"},
		"rename":                {[]string{"1.sql", "CREATE TABLE u (a int UNIQUE); ALTER TABLE u RENAME TO t"}, "u_a_key"},
		"template":              {[]string{"1.sql", "CREATE TABLE {{ .Schema }}.t (a int PRIMARY KEY)"}, "t_pkey"},
		"block":                 {[]string{"1.sql", create + "DO $$ BEGIN " + key + " END $$"}, "t_a_idx"},
		"condition":             {[]string{"1.sql", create + "DO $$ BEGIN IF random() > 0.5 THEN " + key + " END IF; END $$"}, "unknown"},
		"truncated":             {[]string{"1.sql", create, "2.sql", "ALTER TABLE t ADD"}, "unknown"},
		"large definitions":     {[]string{"1.sql", create + key, "2.sql", strings.Repeat("ALTER TABLE t ADD b int;\n", 100_000)}, "unknown"},
		"large data":            {[]string{"1.sql", create + "INSERT INTO t VALUES (0)" + strings.Repeat(", ('x;')", 500_000) + "; " + key}, "t_a_idx"},
		"rows of a dump":        {[]string{"1.sql", create + "COPY t (a) FROM stdin;\nit's\n" + drop + "\\.\n" + key}, "t_a_idx"},
		"no semicolon":          {[]string{"1.sql", create + key, "2.sql", "DELETE FROM u\n" + drop}, "unknown"},
		"deep view":             {[]string{"1.sql", create + "CREATE VIEW v AS SELECT 'a'" + strings.Repeat(" || 'b'", 800) + ";" + key}, "t_a_idx"},
		"deep union":            {[]string{"1.sql", create + "CREATE VIEW v AS SELECT 1, 2" + strings.Repeat(" UNION SELECT 1, 2", 1500) + ";" + key}, "t_a_idx"},
		"deep check":            {[]string{"1.sql", create + key + "ALTER TABLE t ADD CHECK (a > 0" + strings.Repeat(" + 1", 800) + ")"}, "unknown"},
		"deep block":            {[]string{"1.sql", create + "DO $$ BEGIN " + key + "PERFORM 1" + strings.Repeat(" + 1", 800) + "; END $$"}, "t_a_idx"},
		"deepest parsed":        {[]string{"1.sql", create + key + "ALTER TABLE t ADD CHECK (a > " + strings.Repeat("(SELECT ", 80) + "1" + strings.Repeat(")", 81)}, "t_a_idx"},
		"psql":                  {[]string{"1.sql", "\\set ON_ERROR_STOP on\nSELECT 'CREATE DATABASE shop'\\gexec\n\\connect shop\n" + create + key}, "t_a_idx"},
		"psql include":          {[]string{"1.sql", create + key + "\\ir ../more.sql\n"}, "unknown"},
		"psql gexec":            {[]string{"1.sql", create + key + "SELECT 'DROP TABLE t' \\gexec\n"}, "unknown"},
		"named down":            {[]string{"1_a.sql", create, "2_wind_down.sql", key}, "t_a_idx"},
		"db-migrate":            {[]string{"1-a-up.sql", create + key, "1-a-down.sql", drop, "2-b-up.sql", "", "2-b-down.sql", drop}, "t_a_idx"},
		"down folder":           {[]string{"up/1.sql", create + key, "down/2.sql", drop}, "t_a_idx"},
		"postgrator":            {[]string{"1.do.sql", create + key, "1.undo.sql", drop}, "t_a_idx"},
		"node-pg-migrate":       {[]string{"1_a.sql", "-- Up Migration\n" + create + key + "-- Down Migration\n" + drop}, "t_a_idx"},
		"mybatis":               {[]string{"1_a.sql", create + key + "-- //@UNDO\n" + drop}, "t_a_idx"},
		"play":                  {[]string{"1.sql", "# --- !Ups\n" + create + key + "# --- !Downs\n" + drop}, "t_a_idx"},
		"flyway down":           {[]string{"V1__a.sql", create, "V2__wind.down.sql", key}, "t_a_idx"},
		"flyway callbacks":      {[]string{"V1__a.sql", create, "beforeClean.sql", drop, "afterMigrate.sql", key, "afterMigrateError.sql", drop}, "t_a_idx"},
		"flyway baseline":       {[]string{"V1__a.sql", "CREATE TABLE t (b int);", "B2__b.sql", create, "V2__b.sql", drop, "V3__c.sql", key}, "t_a_idx"},
		"flyway misnamed":       {[]string{"V1__a.sql", create, "V2_b.sql", key}, "unknown"},
		"flyway java":           {[]string{"V1__a.sql", create + key, "V2__B.java", `execute("DROP INDEX t_a_idx")`}, "unknown"},
		"other table's code":    {[]string{"1.sql", create + key, "2.py", `op.drop_table("u")`, "README.md", drop, "meta/1_snapshot.json", `{"t": 1}`}, "t_a_idx"},
		"created by code":       {[]string{"1.sql", "CREATE TABLE u (a int)", "2.py", `CreateModel(name="Thing")`}, "unknown"},
		"liquibase":             {[]string{"1.sql", create + key, "master.xml", `<databaseChangeLog><include file="0.sql"/></databaseChangeLog>`}, "unknown"},
		"changelog order":       {[]string{"b.sql", create, "a.sql", key, "c.sql", drop, "m.xml", `<databaseChangeLog><include file="b.sql"/><include file="a.sql"/></databaseChangeLog>`}, "t_a_idx"},
		"changelog folder":      {[]string{"c/10.sql", create, "c/2.sql", key, "m.yaml", "\ufeffdatabaseChangeLog:\r\n- includeAll: {path: c/, relativeToChangelogFile: true}\r\n"}, "t_a_idx"},
		"changelog context":     {[]string{"a.sql", create + key, "m.yaml", "databaseChangeLog: [include: {file: a.sql, context: test}]"}, "unknown"},
		"changelog label":       {[]string{"a.sql", create + key, "m.xml", `<databaseChangeLog><include file="a.sql" labels="x"/></databaseChangeLog>`}, "unknown"},
		"changelog change":      {[]string{"a.sql", create + key, "m.xml", `<databaseChangeLog><include file="a.sql"/><changeSet/></databaseChangeLog>`}, "unknown"},
		"flyway comment":        {[]string{"V1__a.sql", "-- Up migration\n" + create + "-- Down migration\n" + key}, "t_a_idx"},
		"comment in an up file": {[]string{"1_a.up.sql", "-- Up migration\n" + create + "-- Down migration\n" + key}, "t_a_idx"},
		"comment in goose":      {[]string{"1.sql", "-- +goose Up\n-- Up migration\n" + create + "-- Down migration\n" + key}, "t_a_idx"},
		"comment without up":    {[]string{"1.sql", "-- Up migration\n" + create, "2.sql", "-- Down migration\n" + key}, "t_a_idx"},
		"two tools":             {[]string{"1.sql", "-- +goose Up\n" + create + key, "2.sql", "-- migrate:up\n-- migrate:down\n" + drop}, "unknown"},
		"down without up":       {[]string{"1_a.up.sql", create + key, "2_wind.down.sql", drop}, "unknown"},
		"yoyo":                  {[]string{"1.a.sql", create + key, "1.a.rollback.sql", drop}, "t_a_idx"},
		"diesel":                {[]string{"1_a/up.sql", create + key, "1_a/down.sql", drop}, "t_a_idx"},
		"other database":        {[]string{"1.sql", create + "\\connect other\n" + key}, "unknown"},
		"same database":         {[]string{"1.sql", "\\c shop\n" + create, "2.sql", "\\c shop\n" + key + "\\c postgres\n"}, "t_a_idx"},
		"no autocommit":         {[]string{"1.sql", create, "2.sql", "\\set AUTOCOMMIT off\n" + key}, "unknown"},
		"commit":                {[]string{"1.sql", "BEGIN;" + create + key + "COMMIT; BEGIN; DROP TABLE u; ROLLBACK;"}, "t_a_idx"},
		"rollback":              {[]string{"1.sql", create, "2.sql", "BEGIN;" + key + "ROLLBACK;"}, "unknown"},
		"savepoint":             {[]string{"1.sql", create, "2.sql", "BEGIN; SAVEPOINT s;" + key + "ROLLBACK TO s; COMMIT;"}, "unknown"},
		"no commit":             {[]string{"1.sql", create, "2.sql", "BEGIN;" + key}, "unknown"},
		"rule":                  {[]string{"1.sql", create + key + "CREATE RULE r AS ON INSERT TO t DO INSTEAD NOTHING"}, "unknown"},
		"harmless":              {[]string{"1.sql", create + key + "GRANT ALL ON t TO app; COMMENT ON TABLE t IS 'a'; ANALYZE t"}, "t_a_idx"},
		"drop owned":            {[]string{"1.sql", create + key + "DROP OWNED BY app"}, "unknown"},
		"dropped type":          {[]string{"1.sql", "CREATE TABLE t (a mood UNIQUE); DROP TYPE mood CASCADE"}, "unknown"},
		"computed name":         {[]string{"1.sql", create + key + "DO $$ BEGIN EXECUTE format('DROP INDEX %I', f()); END $$"}, "unknown"},
		"computed statement":    {[]string{"1.sql", create + key + "DO $$ BEGIN EXECUTE f(); END $$"}, "unknown"},
		"computed by psql":      {[]string{"1.sql", create + key + "SELECT 'DROP INDEX ' || f() \\gexec\n"}, "unknown"},
		"computed owner":        {[]string{"1.sql", create + key + "DO $$ BEGIN EXECUTE format('ALTER TABLE %I OWNER TO app', f()); EXECUTE 'GRANT app TO ' || f(); END $$"}, "t_a_idx"},
		"old partitions":        {[]string{"1.sql", create + key + "DO $$ BEGIN EXECUTE format('DROP TABLE %s', (SELECT min(inhrelid)::regclass FROM pg_inherits)); END $$"}, "t_a_idx"},
		"git lfs":               {[]string{"1.sql", create + key, "2.sql", "version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12\n"}, "unknown"},
		"other product":         {[]string{"h2/V1__a.sql", create + key, "postgresql/V1__a.sql", create}, "unknown"},
		"only product":          {[]string{"oracle/1.sql", create, "oracle/2.sql", key}, "t_a_idx"},
		"flyway condition":      {[]string{"V1__a.sql", create, "V2__b.sql", key, "V2__b.sql.conf", "shouldExecute=${test}"}, "unknown"},
		"flyway setting":        {[]string{"V1__a.sql", create, "V2__b.sql", key, "V2__b.sql.conf", "executeInTransaction=false"}, "t_a_idx"},
		"changeset":             {[]string{"1.sql", "--changeset a:1 dbms:h2,postgresql runOnChange:true\n" + create + key + "--changeset a:2 context:test\nINSERT INTO t VALUES (1);"}, "t_a_idx"},
		"changeset end":         {[]string{"1.sql", "\ufeff--liquibase formatted sql\r\n--changeset a:1\r\nCREATE TABLE t (a int) -- note\r\n--rollback DROP TABLE t;\r\n-- changeset a:2\nINSERT INTO t VALUES (1)\n--changeset a:3\n" + key + "\n--changeset a:4\n"}, "t_a_idx"},
		"changeset in prose":    {[]string{"1.sql", "CREATE TABLE t (\n-- changeset of the row\na int);" + key}, "t_a_idx"},
		"changeset context":     {[]string{"1.sql", "--changeset a:1\n" + create + "-- changeset a:2 context:test\n" + key}, "unknown"},
		"changeset product":     {[]string{"1.sql", "--changeset a:1\n" + create + "--changeset a:2 dbms:!postgresql\n" + key}, "unknown"},
		"changeset for others":  {[]string{"1.sql", create + "--changeset a:2 dbms:all,!postgresql\n" + key}, "unknown"},
		"changeset ignored":     {[]string{"1.sql", create + "--changeset a:2 ignore:\"true\"\n" + key}, "unknown"},
		"single quotes":         {[]string{"1.sql", create + "--changeset a:2 ignore:'true'\n" + key}, "unknown"},
		"changeset property":    {[]string{"1.sql", create + "--changeset a:2 failOnError:${strict}\n" + key}, "unknown"},
		"quoted precondition":   {[]string{"1.sql", create + "--changeset a:2\n--preconditions onFail:'CONTINUE'\n" + key}, "unknown"},
		"precondition":          {[]string{"1.sql", create + "--changeset a:2\n--preconditions onFail:MARK_RAN\n" + key}, "unknown"},
		"extension":             {[]string{"1.sql", create + key + "SELECT create_hypertable('public.t', 'a');"}, "unknown"},
		"extension in a block":  {[]string{"1.sql", create + key + "DO $$ BEGIN PERFORM create_distributed_table(table_name => 't'); END $$"}, "unknown"},
		"known functions":       {[]string{"1.sql", create + key + "CREATE FUNCTION audit(t text) RETURNS int LANGUAGE sql AS 'SELECT 1'; SELECT audit('t'); SELECT partman.create_parent('public.t');"}, "t_a_idx"},
		"sqitch": {[]string{"sqitch.plan", "%project=p\nz 2026-01-01T00:00:00Z A <a@example.com>\n@v1 2026-01-01T00:00:00Z A <a@example.com>\na [z] 2026-01-02T00:00:00Z A <a@example.com>\n",
			"deploy/z.sql", create, "deploy/a.sql", key, "deploy/unplanned.sql", drop, "revert/z.sql", drop}, "t_a_idx"},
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

func TestLikeCopiesWhatItIncludes(t *testing.T) {
	const from = "CREATE TABLE u (a int GENERATED ALWAYS AS IDENTITY, b int GENERATED BY DEFAULT AS IDENTITY, c serial, d int GENERATED ALWAYS AS (c) STORED);"
	for options, want := range map[string]string{"": "", "INCLUDING IDENTITY": "ab", "INCLUDING DEFAULTS": "c", "INCLUDING ALL EXCLUDING DEFAULTS": "abd"} {
		table, _ := ApplyText("m.sql", from+"CREATE TABLE t (LIKE u "+options+")", nil).Table("t")
		got := ""
		for _, c := range table.Columns {
			if c.Always || c.Generated || c.Assigned() {
				got += c.Name
			}
		}
		if got != want {
			t.Errorf("%s: the database fills %q, want %q", options, got, want)
		}
	}
}
