package upkeep

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/outbox"
)

func TestOnPostgreSQL(t *testing.T) {
	server := &pgtest.New(t, "wal_level=logical", "max_replication_slots=30", "max_prepared_transactions=1", "wal_sender_timeout=0").Cluster
	group := func(name, sql string, tests map[string]func(*fixture)) {
		for test, run := range tests {
			t.Run(name+"/"+test, func(t *testing.T) { run(newFixture(t, server, sql)) })
		}
	}
	group("creation", "", creationTests())
	group("relay", relayTable+oldPartition, relayTests())
	group("capture", capturedTable+oldPartition+at(capturedRow, oldTime), captureTests())
	group("refusal", "", refusalTests())
}

func creationTests() map[string]func(*fixture) {
	const count = `SELECT count(*) FROM pg_partition_tree('outbox') WHERE isleaf`
	const storage = `SELECT string_agg(DISTINCT reloptions::text, ' ') FROM pg_class WHERE relispartition AND relname LIKE 'outbox%'`
	return map[string]func(*fixture){
		"hourly, in any time zone": func(f *fixture) {
			f.exec(relayTable)
			f.pool = f.connect("&TimeZone=Asia/Kathmandu&DateStyle=German")
			f.output(f.run())
			f.output(f.run())
			f.exec(at(relayRow, "now()") + ";" + at(relayRow, "now() + '23 hours'"))
			if got := f.text(`SELECT bool_and(tableoid::regclass::text = to_char(created_at AT TIME ZONE 'UTC', '"outbox_"YYYYMMDDHH24')) FROM outbox`); got != "true" {
				f.Error("a row is not in the partition of its hour in UTC")
			}
			if got := f.text(storage); got != "{autovacuum_vacuum_scale_factor=0,autovacuum_vacuum_threshold=10000,autovacuum_vacuum_cost_delay=0}" {
				f.Errorf("storage: %s", got)
			}
		},
		"daily, like the newest, behind a fence": func(f *fixture) {
			f.exec(capturedTable + oldPartition + `ALTER TABLE "Old one" SET (fillfactor = 90); ALTER TABLE outbox ADD CONSTRAINT outbox_fence_2 CHECK (false) NOT VALID`)
			f.Slot = "none"
			f.output(f.run())
			f.exec(`ALTER TABLE outbox DROP CONSTRAINT outbox_fence_2;` + at(capturedRow, "now() + '6 days'"))
			if got := f.text(count) + f.text(storage); got != "9{fillfactor=90}" {
				f.Errorf("partitions and storage: %s", got)
			}
		},
		"quoted schema and owner": func(f *fixture) {
			f.schema = `"My ""app"""`
			f.exec(`CREATE ROLE "An owner"; CREATE SCHEMA ` + f.schema + `; SET LOCAL search_path = ` + f.schema + `;` + capturedTable + `ALTER TABLE outbox OWNER TO "An owner"`)
			f.Slot = "none"
			f.output(f.run())
			if got := f.text(`SELECT count(*) FROM pg_tables WHERE schemaname = 'My "app"' AND tableowner = 'An owner'`); got != "9" {
				f.Errorf("tables of the owner: %s", got)
			}
		},
		"beside an open writer": func(f *fixture) {
			f.exec(relayTable)
			f.Ahead = new(time.Hour)
			f.output(f.run())
			f.open(at(relayRow, "now()"))
			f.Ahead = nil
			f.output(f.run())
			f.exec(at(relayRow, "now() + '23 hours'"))
		},
		"dry run": func(f *fixture) {
			f.exec(relayTable + oldPartition)
			f.DryRun = true
			f.expect(f.run, "would drop", "would create outbox_")
			if got := f.text(count); got != "1" {
				f.Errorf("partitions: %s", got)
			}
		},
	}
}

func relayTests() map[string]func(*fixture) {
	return map[string]func(*fixture){
		"empty": func(f *fixture) { f.expect(f.run, "dropped", "2020-01-01T00:00:00Z to 2020-01-02T00:00:00Z") },
		"retention": func(f *fixture) {
			f.Retention = new(200 * 365 * day)
			f.expect(f.run, "kept", "its retention ends at 2219-")
		},
		"unpublished row": func(f *fixture) {
			f.exec(at(relayRow, oldTime) + `; CREATE TABLE later PARTITION OF outbox FOR VALUES FROM ('2020-01-02 00:00+00') TO ('2020-01-03 00:00+00')`)
			f.expect(f.run, "overdue", "unpublished or parked rows; check the relay dropped later")
		},
		"row that commits while the lock is awaited": func(f *fixture) {
			late := f.open(at(relayRow, oldTime))
			f.pool = f.connect("&default_transaction_isolation=serializable")
			run := f.start()
			f.awaitLock("NOT granted")
			f.must(late.Commit(f.Context()))
			f.expect(run, "overdue", "unpublished")
		},
		"partition that is altered while the lock is awaited": func(f *fixture) {
			other := f.open(`LOCK TABLE ONLY outbox IN ACCESS SHARE MODE`)
			run := f.start()
			f.awaitLock("NOT granted")
			_, err := other.Exec(f.Context(), `ALTER TABLE "Old one" SET (fillfactor = 90)`)
			f.must(errors.Join(err, other.Commit(f.Context())))
			f.expect(run, "overdue", "changed during the run")
		},
		"lock that is not granted": func(f *fixture) {
			f.open(`SELECT FROM outbox`)
			f.LockTimeout = 500 * time.Millisecond
			f.expect(f.run, "overdue", "within 500ms")
			f.exec(at(relayRow, "now()"))
		},
		"transaction that has not written yet": func(f *fixture) {
			early := f.open(`SELECT`)
			f.exec(`DROP TABLE "Old one"; CREATE TABLE "Old one" PARTITION OF outbox FOR VALUES FROM ('2020-01-01') TO (now())`)
			f.Retention = new(time.Duration(0))
			f.expect(f.run, "overdue", "has an open transaction")
			f.must(early.Rollback(f.Context()))
			f.expect(f.run, "dropped", "")
		},
		"untracked session": func(f *fixture) {
			f.open(`SET track_activities = off`)
			f.expect(f.run, "overdue", "track_activities")
		},
		"prepared transaction": func(f *fixture) {
			f.exec(`BEGIN; PREPARE TRANSACTION 'p'`)
			defer f.exec(`ROLLBACK PREPARED 'p'`)
			f.expect(f.run, "overdue", "prepared transaction")
		},
		"role that sees no other sessions": func(f *fixture) {
			f.becomeOwner("blind", "")
			f.expect(f.run, "overdue", "pg_read_all_stats")
		},
		"role that sees no rows": func(f *fixture) {
			f.exec(at(relayRow, oldTime) + `; ALTER TABLE "Old one" ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY`)
			f.becomeOwner("filtered", "IN ROLE pg_read_all_stats")
			if _, err := f.run(); err == nil || !strings.Contains(err.Error(), "row-level security") {
				f.Errorf("got %v", err)
			}
		},
		"second run": func(f *fixture) {
			reader := f.open(`SELECT FROM outbox`)
			first := f.start()
			f.awaitLock("NOT granted")
			if _, err := f.run(); !errors.Is(err, ErrBusy) {
				f.Errorf("got %v", err)
			}
			f.must(reader.Rollback(f.Context()))
			f.expect(first, "dropped", "")
		},
	}
}

func (f *fixture) becomeOwner(role, options string) {
	f.exec(strings.ReplaceAll(`CREATE ROLE $r LOGIN `+options+`; GRANT CREATE ON SCHEMA public TO $r;
		ALTER TABLE outbox OWNER TO $r; ALTER TABLE "Old one" OWNER TO $r`, "$r", role))
	f.pool = f.connect("&user=" + role)
}

func captureTests() map[string]func(*fixture) {
	const comment = `obj_description('outbox'::regclass, 'pg_class')`
	// despite returns a test in which only the effect of a statement holds the partition.
	despite := func(sql, reason string) func(*fixture) {
		return func(f *fixture) {
			f.startConnector().follow()
			f.exec(sql)
			f.expect(f.run, "overdue", reason)
		}
	}
	return map[string]func(*fixture){
		"slot that follows": func(f *fixture) {
			f.startConnector().follow()
			f.DryRun = true
			f.expect(f.run, "would drop", "")
			f.DryRun = false
			f.expect(f.run, "dropped", "")
		},
		"retention": func(f *fixture) {
			f.exec(`DROP TABLE "Old one"; CREATE TABLE "Old one" PARTITION OF outbox FOR VALUES FROM ('2020-01-01') TO (now() - interval '71 hours')`)
			f.startConnector().follow()
			f.expect(f.run, "kept", "its retention ends")
		},
		"row that commits after the slot's position": func(f *fixture) {
			c := f.startConnector()
			f.output(f.run())
			late := f.open(at(capturedRow, oldTime))
			f.exec(at(capturedRow, "now()"))
			run := f.start()
			f.awaitLock("NOT granted")
			f.must(c.confirm())
			f.must(late.Commit(f.Context()))
			f.expect(run, "overdue", "is behind")
			c.follow()
			f.expect(f.run, "dropped", "")
		},
		"writers while the slot is awaited": func(f *fixture) {
			f.startConnector()
			f.SlotTimeout = patient
			run := f.start()
			f.awaitLock(`mode = 'ShareLock' AND relation = '"Old one"'::regclass`)
			f.exec(at(capturedRow, "now()"))
			f.exec(at(capturedRow, oldTime))
			f.expect(run, "overdue", "a late row")
		},
		"connector that stops while the lock is awaited": func(f *fixture) {
			c := f.startConnector()
			c.follow()
			reader := f.open(`SELECT FROM outbox`)
			run := f.start()
			f.awaitLock("NOT granted")
			f.must(c.conn.Conn().Close())
			f.await(`SELECT NOT active FROM pg_replication_slots WHERE slot_name = current_database()`)
			f.must(reader.Rollback(f.Context()))
			f.expect(run, "overdue", "has stopped")
		},
		"missing slot": func(f *fixture) {
			f.startConnector().follow()
			f.Slot = "other"
			f.expect(f.run, "overdue", "slot other: missing")
		},
		"slot that is created again": func(f *fixture) {
			f.exec(`COMMENT ON TABLE outbox IS 'Ledger''s 100% pavedroad:recovery:1 {"epoch": 2, "pending": false}'`)
			f.Slot = f.text(`current_database()`)
			f.expect(f.run, "overdue", "recorded recovery")
			c := f.startConnector()
			f.expect(f.run, "overdue", "recovery: not finished")
			f.must(c.conn.Conn().Close())
			f.await(`SELECT NOT active FROM pg_replication_slots WHERE slot_name = current_database()`)

			var broker sink
			options := outbox.RecoverOptions{Slot: f.Slot, Confirm: func(outbox.Plan) error { return nil }}
			options.Since, options.Topic = time.Date(2020, 1, 1, 12, 0, 0, 0, time.UTC), strings.ToLower
			f.must(outbox.Recover(f.Context(), pavedroad.FromPGX(f.pool), &broker, options))
			if got := f.text(comment); broker.messages != 1 || !strings.HasPrefix(got, "Ledger's 100%\n") {
				f.Errorf("%d messages, and the comment %s", broker.messages, got)
			}
			f.resumeConnector().follow()
			f.expect(f.run, "dropped", "")
		},
		"slot that goes while the lock is awaited": func(f *fixture) {
			c := f.startConnector()
			late := f.open(at(capturedRow, oldTime))
			run := f.start()
			f.awaitLock("NOT granted")
			f.must(c.conn.Conn().Close())
			f.await(`SELECT NOT active FROM pg_replication_slots WHERE slot_name = current_database()`)
			f.exec(`SELECT pg_drop_replication_slot(current_database())`)
			f.must(late.Commit(f.Context()))
			f.expect(run, "overdue", "recorded recovery")
		},
		"missing slot in a dry run": func(f *fixture) {
			f.Slot, f.DryRun = "other", true
			f.expect(f.run, "overdue", "would record recovery")
			if got := f.text(comment); got != "" {
				f.Errorf("comment: %s", got)
			}
		},
		"missing slot with no expired partition": func(f *fixture) {
			f.Slot, f.Retention = "other", new(100*365*24*time.Hour)
			f.expect(f.run, "kept", "recorded recovery")
		},
		"missing slot of a new table": func(f *fixture) {
			f.exec(`DROP TABLE outbox; DROP PUBLICATION outbox_pub;` + capturedTable)
			f.Slot = "other"
			f.output(f.run())
			if got := f.text(comment); got != "" {
				f.Errorf("comment: %s", got)
			}
		},
		"missing slot while a recovery begins": func(f *fixture) {
			const record = `pavedroad:recovery:1 {"slot": "other", "epoch": 2, "pending": true}`
			f.createSlot()
			f.output(f.run())
			f.Slot = "other"
			recovery := f.open(`COMMENT ON TABLE outbox IS '` + record + `'`)
			run := f.start()
			f.awaitLock("NOT granted")
			f.must(recovery.Commit(f.Context()))
			f.expect(run, "overdue", "recovery: not finished")
			if got := f.text(comment); got != record {
				f.Errorf("comment: %s", got)
			}
		},
		"second slot": func(f *fixture) {
			f.exec(`SELECT pg_create_logical_replication_slot('second', 'pgoutput'), pg_create_physical_replication_slot('standby', true)`)
			f.startConnector().follow()
			f.SlotTimeout = pollInterval
			output := f.output(f.run())
			for strings.Contains(output, f.Slot+" is behind") {
				output = f.output(f.run())
			}
			if !strings.HasPrefix(output, "overdue Old one slot second may carry the outbox too, and is behind") {
				f.Fatal(output)
			}
			f.SlotTimeout = patient
			run := f.start()
			f.await(`SELECT to_regclass('"Old one"') IS NULL FROM pg_logical_emit_message(true, '', ''), pg_replication_slot_advance('second', pg_current_wal_lsn())`)
			f.expect(run, "dropped", "")
		},
		"inactive slot": func(f *fixture) {
			f.createSlot()
			f.expect(f.run, "overdue", "inactive")
		},
		"no publication": despite(`ALTER PUBLICATION outbox_pub DROP TABLE outbox`, "no publication"),
		"no inserts":     despite(`ALTER PUBLICATION outbox_pub SET (publish = 'update')`, "none publishes inserts"),
		"row filter":     despite(`ALTER PUBLICATION outbox_pub SET TABLE outbox WHERE (type = 'x')`, "row filter"),
		"fence":          despite(`ALTER TABLE outbox ADD CONSTRAINT outbox_fence_2 CHECK (false) NOT VALID`, "writes are closed"),
		"recovery":       despite(`COMMENT ON TABLE outbox IS 'pavedroad:recovery:1 {"pending": true}'`, "recovery: not finished"),
	}
}

func TestLostSlotKeepsPartitions(t *testing.T) {
	server := pgtest.New(t, "wal_level=logical", "max_slot_wal_keep_size=0")
	f := newFixture(t, &server.Cluster, capturedTable+oldPartition)
	f.Slot = "first"
	f.exec(`SELECT pg_create_logical_replication_slot('first', 'pgoutput')`)
	for f.text(`SELECT wal_status FROM pg_replication_slots`) != "lost" {
		f.exec(`SELECT pg_switch_wal()`)
		f.exec(`CHECKPOINT`)
	}
	f.expect(f.run, "overdue", "recorded recovery")
	f.expect(f.run, "overdue", "lost")

	f.exec(`COMMENT ON TABLE outbox IS NULL`)
	f.startConnector().follow()
	f.expect(f.run, "overdue", "slot first may carry the outbox too, and is lost")
}

func refusalTests() map[string]func(*fixture) {
	refused := func(sql, reason string, change func(*fixture)) func(*fixture) {
		return func(f *fixture) {
			const tables = `SELECT count(*) FROM pg_tables`
			f.exec(sql)
			change(f)
			before := f.text(tables)
			if _, err := f.run(); !errors.Is(err, outbox.ErrRefused) || !strings.Contains(err.Error(), reason) {
				f.Errorf("want a refusal with %q, got %v", reason, err)
			}
			if f.text(tables) != before {
				f.Error("the tables have changed")
			}
		}
	}
	asIs := func(*fixture) {}
	migrate := func(f *fixture) { f.must(pavedroad.Migrate(f.Context(), pavedroad.FromPGX(f.pool), pavedroad.Outbox)) }
	const relay = relayTable + oldPartition
	return map[string]func(*fixture){
		"no table":           refused("", "no outbox", asIs),
		"library":            refused("", "the library's table", migrate),
		"other key":          refused(strings.Replace(relayTable, "RANGE (created_at)", "RANGE (seq)", 1), "not partitioned by", asIs),
		"time without zone":  refused(strings.Replace(relayTable, "TIMESTAMPTZ", "TIMESTAMP", 1), "not partitioned by", asIs),
		"unknown columns":    refused(relay+`ALTER TABLE outbox DROP bucket`, "columns", asIs),
		"default partition":  refused(relay+`CREATE TABLE rest PARTITION OF outbox DEFAULT`, "default partition", asIs),
		"open bound":         refused(relay+`CREATE TABLE rest PARTITION OF outbox FOR VALUES FROM (MINVALUE) TO ('2019-01-01')`, "bounds", asIs),
		"infinite bound":     refused(relay+`CREATE TABLE rest PARTITION OF outbox FOR VALUES FROM ('2021-01-01') TO ('infinity')`, "bounds", asIs),
		"unlogged partition": refused(relay+`ALTER TABLE "Old one" SET UNLOGGED`, "unlogged", asIs),
		"no slot":            refused(capturedTable, "--slot", asIs),
		"slot for a relay":   refused(relay, "leave out --slot", func(f *fixture) { f.Slot = "s" }),
		"negative retention": refused(relay, "negative", func(f *fixture) { f.Retention = new(-time.Hour) }),
		"no lock time-out":   refused(relay, "at least", func(f *fixture) { f.LockTimeout = 0 }),
		"other role":         refused(relay+`CREATE ROLE other LOGIN`, "only the owner", func(f *fixture) { f.pool = f.connect("&user=other") }),
	}
}

func TestMissingPartitionsFitBetweenOthers(t *testing.T) {
	hour := func(h time.Duration) time.Time {
		return time.Date(2026, 9, 27, 0, 0, 0, 0, time.UTC).Add(h * time.Hour)
	}
	daily := table{layout: layout{period: day, stamp: "20060102"}}
	existing := []partition{{from: hour(2), to: hour(15)}, {name: "outbox_20260929", from: hour(39), to: hour(48)}}
	var got []string
	for _, p := range daily.missing(existing, hour(3), hour(50)) {
		got = append(got, p.name+" "+p.span())
	}
	const want = `outbox_20260927_150000 2026-09-27T15:00:00Z to 2026-09-28T00:00:00Z
outbox_20260928 2026-09-28T00:00:00Z to 2026-09-28T15:00:00Z
outbox_20260929_000000 2026-09-29T00:00:00Z to 2026-09-30T00:00:00Z`
	if text := strings.Join(got, "\n"); text != want {
		t.Errorf("got:\n%s", text)
	}
}
