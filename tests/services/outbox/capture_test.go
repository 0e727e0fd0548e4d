package outbox

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// A setUp varies a sound capture of an outbox.
type setUp struct {
	sql, slot, heartbeat string
	settings             map[string]string
	sound                bool
}

func (s setUp) migration() string {
	return `CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, payload text);
		CREATE TABLE heartbeat (id int NOT NULL DEFAULT 1, at timestamptz DEFAULT now());
		INSERT INTO heartbeat DEFAULT VALUES;` + cmp.Or(s.sql, `CREATE PUBLICATION events FOR TABLE outbox, heartbeat`)
}

func (s setUp) slotName() string { return cmp.Or(s.slot, "shop_outbox") }
func (s setUp) query() string    { return cmp.Or(s.heartbeat, "INSERT INTO heartbeat (id) VALUES (2)") }

func TestCaptureRulesAgreeWithPostgreSQL(t *testing.T) {
	const update, publish = "UPDATE heartbeat SET at = now()", "; CREATE PUBLICATION events FOR TABLE outbox, heartbeat"
	const trim = "DELETE FROM heartbeat; INSERT INTO heartbeat DEFAULT VALUES"
	const add, keyed = "; ALTER PUBLICATION events ADD TABLE outbox", "ALTER TABLE heartbeat ADD PRIMARY KEY (id)" + publish
	const upsert = "INSERT INTO heartbeat (id, at) VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET at = excluded.at"
	trigger := func(result string) string {
		return "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN " + result + "; END $$;" +
			"CREATE TRIGGER g BEFORE INSERT ON outbox FOR EACH ROW EXECUTE FUNCTION f()" + publish
	}
	server := pgtest.New(t, "wal_level=logical", "max_replication_slots=20")
	for name, s := range map[string]setUp{
		"insert":                   {sound: true},
		"update without a key":     {heartbeat: update},
		"update with a key":        {heartbeat: update, sql: "ALTER TABLE heartbeat ADD PRIMARY KEY (id)" + publish, sound: true},
		"deferrable key":           {heartbeat: update, sql: "ALTER TABLE heartbeat ADD PRIMARY KEY (id) DEFERRABLE" + publish},
		"full identity":            {heartbeat: update, sql: "ALTER TABLE heartbeat REPLICA IDENTITY FULL" + publish, sound: true},
		"no identity":              {heartbeat: update, sql: "ALTER TABLE heartbeat ADD PRIMARY KEY (id), REPLICA IDENTITY NOTHING" + publish},
		"index as identity":        {heartbeat: update, sql: "CREATE UNIQUE INDEX i ON heartbeat (id); ALTER TABLE heartbeat REPLICA IDENTITY USING INDEX i" + publish, sound: true},
		"delete without a key":     {heartbeat: trim},
		"delete is not published":  {heartbeat: trim, sql: publish + " WITH (publish = 'insert')", sound: true},
		"unlogged outbox":          {sql: "ALTER TABLE outbox SET UNLOGGED; CREATE PUBLICATION events FOR ALL TABLES"},
		"unknown column":           {heartbeat: "INSERT INTO heartbeat (nope) VALUES (1)"},
		"too many values":          {heartbeat: "INSERT INTO heartbeat VALUES (1, now(), 1)"},
		"wrong types":              {heartbeat: "INSERT INTO heartbeat VALUES (now(), 1)"},
		"no row":                   {heartbeat: "INSERT INTO heartbeat (at) SELECT now() WHERE false"},
		"one row":                  {heartbeat: "INSERT INTO heartbeat (at) SELECT now()", sound: true},
		"null":                     {heartbeat: "INSERT INTO heartbeat (id) VALUES (NULL)"},
		"syntax":                   {heartbeat: "INSERT INTO heartbeat VALUES"},
		"required column":          {sql: "DELETE FROM heartbeat; ALTER TABLE heartbeat ADD n int NOT NULL" + publish},
		"serial column":            {sql: "ALTER TABLE heartbeat ADD n serial PRIMARY KEY" + publish, sound: true},
		"check":                    {sql: "ALTER TABLE heartbeat ADD CHECK (id = 1)" + publish},
		"constant key":             {sql: keyed},
		"upsert":                   {heartbeat: upsert, sql: keyed, sound: true},
		"upsert without a key":     {heartbeat: upsert, sql: "ALTER TABLE heartbeat REPLICA IDENTITY FULL" + publish},
		"update of no row":         {heartbeat: update + " WHERE false", sql: keyed},
		"update of an empty table": {heartbeat: update, sql: "DELETE FROM heartbeat;" + keyed},
		"added twice":              {sql: publish + add},
		"added twice, handled":     {sql: publish + "; DO $$ BEGIN " + add[1:] + "; EXCEPTION WHEN duplicate_object THEN NULL; END $$", sound: true},
		"added to all tables":      {sql: "CREATE PUBLICATION events FOR ALL TABLES" + add},
		"rolled back":              {sql: "CREATE PUBLICATION events FOR TABLE heartbeat; COMMIT; BEGIN" + add + "; ROLLBACK"},
		"rule":                     {sql: "CREATE RULE r AS ON INSERT TO outbox DO INSTEAD NOTHING" + publish},
		"trigger drops the row":    {sql: trigger("NULL")},
		"trigger keeps the row":    {sql: trigger("NEW"), sound: true},
		"slot name":                {slot: "Shop-Outbox"},
	} {
		t.Run(name, func(t *testing.T) {
			if err := s.run(t, server.Database(t)); (err == nil) != s.sound {
				t.Errorf("PostgreSQL: %v", err)
			}
			if s.passes(t) != s.sound {
				t.Errorf("the rules pass: %v", !s.sound)
			}
		})
	}
}

func TestUnreadConnectorSettings(t *testing.T) {
	const kafka = "org.apache.kafka.connect.transforms."
	for _, s := range []setUp{
		{settings: map[string]string{"database.password": "${file:a:b}", "max.batch.size": "100", "topic.creation.default.partitions": "3"}, sound: true},
		{settings: map[string]string{"transforms": "h,outbox", "transforms.h.type": kafka + "InsertHeader"}, sound: true},
		{settings: map[string]string{"transforms": "x,outbox", "transforms.x.type": kafka + "ExtractField$Value"}},
		{settings: map[string]string{"transforms": "outbox,x", "transforms.x.type": kafka + "MaskField$Value"}},
		{settings: map[string]string{"column.truncate.to.100.chars": "public.outbox.payload"}},
		{settings: map[string]string{"transforms.outbox.table.field.payload": "body"}},
		{settings: map[string]string{"value.converter": "com.example.Converter"}},
		{sql: "ALTER TABLE outbox DROP payload, ADD payload text GENERATED ALWAYS AS (aggregateid) STORED; CREATE PUBLICATION events FOR ALL TABLES"},
		{sql: "CREATE PUBLICATION events FOR ALL TABLES; DO $$ DECLARE p text; BEGIN FOR p IN SELECT pubname FROM pg_publication LOOP EXECUTE format('DROP PUBLICATION %I', p); END LOOP; END $$"},
		{settings: map[string]string{"flush.lsn.source": "false"}},
		{settings: map[string]string{"topic.prefix": "", "database.server.name": "shop"}},
		{settings: map[string]string{"table.exclude.list": "public.orders"}},
	} {
		if s.passes(t) != s.sound {
			t.Errorf("%v%s: the rules pass: %v", s.settings, s.sql, !s.sound)
		}
	}
}

// run returns why PostgreSQL does not publish an event and a heartbeat.
func (s setUp) run(t *testing.T, url string) error {
	ctx := t.Context()
	db, err := pgx.Connect(ctx, url)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(ctx)
	if _, err := db.Exec(ctx, s.migration()); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, `SELECT pg_create_logical_replication_slot($1, 'pgoutput')`, s.slotName()); err != nil {
		return err
	}
	defer db.Exec(ctx, `SELECT pg_drop_replication_slot($1)`, s.slotName())
	for _, statement := range []string{`INSERT INTO outbox (id) VALUES (1)`, s.query(), s.query()} {
		var rows int
		if _, err := db.Exec(ctx, statement); err != nil {
			return err
		}
		if err := db.QueryRow(ctx, `SELECT count(*) FROM pg_logical_slot_get_binary_changes($1, NULL, NULL, 'proto_version', '1', 'publication_names', 'events')
			WHERE chr(get_byte(data, 0)) IN ('I', 'U')`, s.slotName()).Scan(&rows); err != nil {
			t.Fatal(err)
		}
		if rows == 0 {
			return fmt.Errorf("%s is not published", statement)
		}
	}
	return nil
}

// passes reports whether CDC-003 and CDC-007 pass.
func (s setUp) passes(t *testing.T) bool {
	settings := map[string]string{
		"connector.class": "PostgresConnector", "plugin.name": "pgoutput", "topic.prefix": "shop", "slot.name": s.slotName(),
		"snapshot.mode": "no_data", "publication.name": "events", "publication.autocreate.mode": "disabled",
		"table.include.list": "public.outbox,public.heartbeat", "heartbeat.interval.ms": "10000", "heartbeat.action.query": s.query(),
		"predicates": "p", "predicates.p.type": "org.apache.kafka.connect.transforms.predicates.TopicNameMatches", "predicates.p.pattern": ".*outbox",
		"transforms": "outbox", "transforms.outbox.type": "io.debezium.transforms.outbox.EventRouter", "transforms.outbox.predicate": "p",
		"transforms.outbox.table.op.invalid.behavior": "fatal",
	}
	maps.Copy(settings, s.settings)
	connector, _ := json.Marshal(settings)
	cmd := exec.Command(evctltest.Path(t), "rfc", "-f", "json")
	cmd.Dir = t.TempDir()
	for name, text := range map[string]string{"1.sql": s.migration(), "connector.json": string(connector), "contract.yaml": `apiVersion: evctl/v1
kind: Service
metadata: {name: shop, owner: "@shop"}
spec:
  stores: {db: {engine: postgres, migrations: 1.sql}}
  publishes: [{topic: outbox.event.orders, route: orders, via: cdc, connector: connector.json}]
`} {
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	out, _ := cmd.Output() // a failed clause is exit code 1
	var report struct {
		Clauses []struct {
			ID       string
			Verdicts []struct{ Outcome string }
		}
	}
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatal(err)
	}
	outcomes := map[string]int{}
	for _, clause := range report.Clauses {
		for _, v := range clause.Verdicts {
			if clause.ID == "CDC-003" || clause.ID == "CDC-007" {
				outcomes[v.Outcome]++
			}
		}
	}
	return maps.Equal(outcomes, map[string]int{"pass": 2})
}
