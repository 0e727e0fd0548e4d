package sqltext

import "testing"

func TestRemoves(t *testing.T) {
	for text, want := range map[string]bool{
		`DELETE FROM app."Outbox" WHERE sent`:                                       true,
		`SELECT cron.schedule('@daily', $$TRUNCATE outbox$$)`:                       true,
		`ALTER TABLE outbox DETACH PARTITION outbox_old`:                            true,
		`DROP TABLE IF EXISTS outbox_2026_01`:                                       true,
		`EXECUTE format('DROP TABLE %I', name)`:                                     true,
		`SELECT add_retention_policy('outbox', INTERVAL '7 d')`:                     true,
		`UPDATE part_config SET retention = '3d' WHERE parent_table = 'app.outbox'`: true,
		`SELECT partman.drop_partition_time('app.outbox', '3d')`:                    true,
		`SELECT partman.create_parent('app.outbox', 'day', '1d')`:                   false,
		`DROP TABLE IF EXISTS outbox`:                                               false,
		`DELETE FROM outbox_buckets`:                                                false,
		"-- DELETE FROM outbox\nSELECT 1 /* TRUNCATE outbox":                        false,
	} {
		if got := Removes(text, "outbox"); got != want {
			t.Errorf("Removes(%q) = %v, want %v", text, got, want)
		}
	}
}
