package sqlschema

import (
	"fmt"
	"strings"
	"testing"
)

func TestPruneAges(t *testing.T) {
	const old = "created_at < now() - interval '4 days'"
	for body, want := range map[string]string{ // 0s is no constant
		"DELETE FROM keys WHERE " + old: "[96h0m0s]",
		`BEGIN DELETE FROM app."Keys" k WHERE k.done AND (k.at <= CURRENT_TIMESTAMP - '1 day 2 hours'::interval); END`: "[26h0m0s]",
		"DELETE FROM keys WHERE ctid IN (SELECT ctid FROM keys WHERE " + old + " LIMIT 100)":                           "[96h0m0s]",
		"AS 'DELETE FROM keys WHERE at < now() - interval ''2 weeks''' LANGUAGE sql":                                   "[336h0m0s]",
		"-- DELETE FROM keys WHERE " + old:                                            "[]",
		"DELETE FROM keys WHERE tenant = $1 AND key = $2":                             "[]",
		"DELETE FROM keys WHERE status = 'done' AND sent = true":                      "[0s]",
		"DELETE FROM keys WHERE tenant IN (SELECT id FROM tenants WHERE " + old + ")": "[0s]",
		"DELETE FROM keys":                                                 "[0s]",
		"DELETE FROM keys WHERE " + old + " OR done":                       "[0s]",
		"DELETE FROM keys WHERE " + old + " / 100":                         "[0s]",
		"DELETE FROM keys WHERE (" + old + ") IS FALSE":                    "[0s]",
		"DELETE FROM keys WHERE NOT " + old:                                "[0s]",
		"DELETE FROM keys WHERE created_at > now() - interval '4 days'":    "[0s]",
		"DELETE FROM keys WHERE created_at < now() - interval '-4 days'":   "[0s]",
		"DELETE FROM keys WHERE created_at < now() - interval '999 years'": "[0s]",
		"DELETE FROM keys WHERE created_at < now() - keep":                 "[0s]",
		"DELETE FROM keys WHERE expires_at < now() - interval '1 hour'":    "[0s]",

		"DELETE FROM keys WHERE at < (now() at time zone 'utc') - interval '4 days'":                  "[96h0m0s]",
		"DELETE FROM keys WHERE (at < (timezone('UTC'::text, now()) - '4 days'::interval))":           "[96h0m0s]",
		"DELETE FROM keys WHERE at < (now() at time zone 'Asia/Tokyo') - interval '4 days'":           "[0s]",
		"DELETE FROM keys WHERE (tenant, key) IN (SELECT tenant, key FROM keys WHERE " + old + ")":    "[96h0m0s]",
		"DELETE FROM keys WHERE tenant IN (SELECT tenant FROM keys WHERE " + old + ")":                "[0s]",
		"DELETE FROM keys WHERE EXISTS (SELECT FROM keys WHERE " + old + ")":                          "[0s]",
		"DELETE FROM keys WHERE (a AND " + old + " AND b) IS FALSE":                                   "[0s]",
		"DELETE FROM keys WHERE state = finished":                                                     "[0s]",
		"DELETE FROM keys WHERE tenant = $1":                                                          "[0s]",
		"FOR t, k IN SELECT * FROM keys LOOP DELETE FROM keys WHERE tenant = t AND key = k; END LOOP": "[0s]",
		"WITH a AS (DELETE FROM keys WHERE " + old + " RETURNING 1) DELETE FROM keys WHERE done":      "[96h0m0s 0s]",
		"WITH a AS (DELETE FROM log RETURNING 1) DELETE FROM keys WHERE " + old:                       "[96h0m0s]",
		"PERFORM '--'; TRUNCATE TABLE log, ONLY app.keys":                                             "[0s]",
		"MERGE INTO keys USING log ON true WHEN MATCHED THEN DELETE":                                  "[0s]",
		"MERGE INTO keys USING log ON true WHEN MATCHED THEN UPDATE SET a = 1":                        "[]",
		"ALTER TABLE keys DETACH PARTITION p":                                                         "[0s]",
		"EXECUTE format('DELETE FROM %I', name)":                                                      "[0s]",
		"EXECUTE 'TRUNCATE ' || name":                                                                 "[0s]",
		"EXECUTE 'DELETE FROM ke' || 'ys'":                                                            "[0s]",
		`EXECUTE E'DELETE\nFROM keys'`:                                                                "[0s]",
		"EXECUTE format('DROP TABLE %I', part)":                                                       "[]",
		"EXECUTE $$DELETE FROM keys WHERE " + old + "$$":                                              "[96h0m0s]",
		"EXECUTE $$DELETE FROM keys WHERE " + old + "$$ || more":                                      "[0s]",
		"q := $$DELETE FROM keys WHERE " + old + "$$":                                                 "[0s]",
		`plpy.execute("DELETE FROM keys")`:                                                            "[0s]",
		"PERFORM drop_chunks('keys', interval '1 hour')":                                              "[0s]",
		"RAISE NOTICE $$DELETE FROM keys WHERE " + old + "$$":                                         "[]",
		"IF tg_op IN ('DELETE', 'TRUNCATE') THEN INSERT INTO log (name) VALUES ('keys'); END IF":      "[]",
	} {
		// The probe stores the statements, which must read as the body does.
		for _, text := range []string{body, strings.Join(PruneStatements(body), "; ")} {
			got := ages(t, "CREATE TABLE app.keys (tenant text, key text, PRIMARY KEY (tenant, key)); CREATE PROCEDURE p() AS $p$ "+text+" $p$")
			if got != want {
				t.Errorf("%s, as %s: got %v, want %s", body, text, got, want)
			}
		}
	}
}

func TestWhatRemovesRows(t *testing.T) {
	const (
		table = "CREATE TABLE keys (tenant text, key text, PRIMARY KEY (tenant, key));"
		long  = "DELETE FROM keys WHERE at < now() - interval '4 days'"
		short = "DELETE FROM keys WHERE at < now() - interval '1 hour'"
		job   = "SELECT cron.schedule('a', '* * * * *', $$" + long + "$$);"
		owned = "CREATE TABLE requests (id text); ALTER TABLE keys ADD FOREIGN KEY (key) REFERENCES requests"
	)
	routine := func(name, body string) string {
		return "CREATE OR REPLACE PROCEDURE " + name + " LANGUAGE plpgsql AS $$ BEGIN " + body + "; END $$;"
	}
	p := func(body string) string { return routine("p()", body) }
	for _, c := range [][2]string{
		{routine("p(n int)", short) + p(long), "[1h0m0s 96h0m0s]"},
		{routine("old.p()", short) + p(long), "[1h0m0s 96h0m0s]"},
		{routine("p(n int)", short) + routine("p(n int4)", long), "[96h0m0s]"},
		{routine("p(n int)", short) + p(long) + "DROP PROCEDURE p();", "[1h0m0s]"},
		{routine("p(n int)", short) + "DROP PROCEDURE p;", "[]"},
		{routine("old.p()", short) + "DROP SCHEMA old CASCADE;", "[]"},
		{p(short) + "ALTER PROCEDURE p RENAME TO q;" + p(long), "[1h0m0s 96h0m0s]"},
		{p(short) + "ALTER PROCEDURE p SET SCHEMA old;" + p(long), "[1h0m0s 96h0m0s]"},
		{"CREATE PROCEDURE p() LANGUAGE sql BEGIN ATOMIC " + long + "; " + short + "; END;", "[96h0m0s 1h0m0s]"},
		{"CREATE RULE r AS ON INSERT TO log DO DELETE FROM keys;", "[0s]"},
		{"CREATE TABLE old.keys ();" + p("DELETE FROM old.keys"), "[]"},
		{"CREATE TABLE old.keys ();" + p(long), "[0s]"},
		{"CREATE VIEW done AS SELECT * FROM keys;" + p("DELETE FROM done"), "[0s]"},
		{"CREATE TABLE part PARTITION OF keys DEFAULT;" + p("TRUNCATE part"), "[0s]"},
		{owned + " ON DELETE CASCADE;" + p("DELETE FROM requests WHERE at < now() - interval '9 days'"), "[0s]"},
		{owned + " ON DELETE CASCADE; ALTER TABLE keys DROP CONSTRAINT keys_key_fkey;" + p("DELETE FROM requests"), "[]"},
		{owned + ";" + p("DELETE FROM requests"), "[]"},
		{owned + ";" + p("TRUNCATE requests CASCADE"), "[0s]"},
		{p("name := 'keys'; CALL archive(name)"), "[0s]"},
		{p("CALL archive('public.keys')"), "[0s]"},
		{"SELECT cron.schedule('* * * * *', $$" + short + "$$); SELECT cron.schedule('* * * * *', $$" + long + "$$);", "[1h0m0s 96h0m0s]"},
		{job + "SELECT CRON.schedule(command => $$" + short + "$$, job_name => 'a', schedule => '* * * * *');", "[1h0m0s]"},
		{job + "DO $x$ BEGIN PERFORM cron.schedule('b', '* * * * *', $$" + short + "$$); END $x$;", "[96h0m0s 1h0m0s]"},
		{job + "DO $x$ BEGIN IF a THEN PERFORM cron.schedule('a', '* * * * *', 'SELECT 1'); END IF; END $x$;", "[0s]"},
		{"DO $x$ DECLARE c text := 'TRUNCATE keys'; BEGIN PERFORM cron.schedule('* * * * *', c); END $x$;", "[0s]"},
		{"DO $x$ BEGIN " + p(short) + " END $x$;", "[0s]"},
		{job + "SELECT cron.unschedule('a');", "[]"},
		{job + "SELECT cron.unschedule(1);", "[0s]"},
		{job + "UPDATE cron.job SET active = false;", "[0s]"},
		{p(long) + "\nCOPY cron.job (schedule, command) FROM stdin;\n* * * * *\t" + short + "\n\\.\n", "[0s 96h0m0s]"},
		{"SELECT add_retention_policy('keys', interval '1 hour');", "[0s]"},
	} {
		if got := ages(t, table+c[0]); got != c[1] {
			t.Errorf("%s: got %v, want %s", c[0], got, c[1])
		}
	}
}

func TestRewrites(t *testing.T) {
	for body, want := range map[string]string{ // 0s is no constant
		"UPDATE keys SET body = $3 WHERE (tenant, key) = ($1, $2)":                               "[]",
		"UPDATE keys SET body = $3 WHERE (tenant, key) = ($1, key)":                              "[0s]",
		"UPDATE keys SET body = $3 WHERE (tenant, at) = ($1, $2)":                                "[0s]",
		"UPDATE keys SET lease = least(a, b) WHERE lease < now()":                                "[]",
		"UPDATE keys SET lease = (SELECT a FROM log WHERE b), body = NULL":                       "[0s]",
		"UPDATE keys SET lease = a IS DISTINCT FROM b, body = NULL":                              "[0s]",
		"UPDATE keys SET (lease, body) = (NULL, NULL)":                                           "[0s]",
		"EXECUTE 'UPDATE keys SET lease = NULL' || more":                                         "[0s]",
		"UPDATE keys SET body = NULL":                                                            "[0s]",
		"UPDATE ONLY keys AS k SET body = '' WHERE k.at < now() - interval '1 hour'":             "[1h0m0s]",
		"DECLARE n int; BEGIN UPDATE keys SET body = CASE WHEN a THEN b END WHERE key = $1; END": "[]",
		"UPDATE keys k SET body = NULL FROM log l WHERE k.key = l.key":                           "[0s]",
		"FOR k IN SELECT key FROM keys LOOP UPDATE keys SET body = NULL WHERE key = k; END LOOP": "[0s]",
		"MERGE INTO keys USING log ON true WHEN MATCHED THEN UPDATE SET body = NULL":             "[0s]",
		"EXECUTE format('UPDATE %I SET body = NULL', name)":                                      "[0s]",
		"INSERT INTO keys VALUES ($1) ON CONFLICT (key) DO UPDATE SET body = $2":                 "[]",
		"SELECT FROM keys FOR UPDATE; SET a = 1; UPDATE tenants SET a = 1":                       "[]",
		"IF tg_op = 'UPDATE' THEN DELETE FROM log; END IF":                                       "[]",
	} {
		for _, text := range []string{body, strings.Join(PruneStatements(body), "; ")} {
			s := ApplyText("m.sql", "CREATE TABLE keys (key text PRIMARY KEY, tenant text REFERENCES tenants ON DELETE CASCADE); CREATE PROCEDURE p() AS $p$ "+text+" $p$", nil)
			var got []fmt.Stringer
			for _, p := range s.Rewrites("keys", func(column string) bool { return column != "lease" }) {
				got = append(got, p.Interval)
			}
			if fmt.Sprint(got) != want || len(s.Prunes("keys")) > 0 {
				t.Errorf("%s, as %s: got %v and prunes %v, want %s", body, text, got, s.Prunes("keys"), want)
			}
		}
	}
}

// ages returns the ages at which migrations remove rows of the table keys.
func ages(t *testing.T, text string) string {
	s := ApplyText("m.sql", text, nil)
	if len(s.Errors) > 0 {
		t.Errorf("%s: %v", text, s.Errors)
	}
	var got []fmt.Stringer
	for _, p := range s.Prunes("keys") {
		got = append(got, p.Interval)
	}
	return fmt.Sprint(got)
}
