
-- pavedroad inbox/0002
-- Apply this migration in one transaction. Consumers queue behind it while it waits for a lock, so it
-- gives up soon, unless the session has set a lock_timeout. Repeat it after a lock timeout.
SELECT set_config('lock_timeout', '1500ms', true) WHERE current_setting('lock_timeout') = '0';

-- A Consumer that received the record reads its type, so no other Consumer of the name may skip it.
-- NULL is unknown: earlier versions of the library do not set it.
ALTER TABLE inbox_dead_letters ADD COLUMN wanted BOOLEAN;

-- The aggregate and version at which each event id was applied.
CREATE TABLE inbox_positions (
  consumer          TEXT NOT NULL,
  event_id          UUID NOT NULL,
  aggregate_type    TEXT NOT NULL,
  aggregate_id      TEXT NOT NULL,
  aggregate_version BIGINT NOT NULL,
  PRIMARY KEY (consumer, event_id),
  FOREIGN KEY (consumer, event_id) REFERENCES inbox (consumer, event_id) ON DELETE CASCADE
);

-- The aggregates whose next event fails. The events of one that has stepped aside are parked in inbox_dead_letters.
CREATE TABLE inbox_retries (
  consumer        TEXT NOT NULL,
  aggregate_type  TEXT NOT NULL,
  aggregate_id    TEXT NOT NULL,
  digest          BYTEA NOT NULL, -- of the record that fails
  attempts        INTEGER NOT NULL,
  last_error      TEXT NOT NULL,
  failing_since   TIMESTAMPTZ NOT NULL,
  next_attempt_at TIMESTAMPTZ, -- NULL: the aggregate has not stepped aside, and the broker delivers the record again
  PRIMARY KEY (consumer, aggregate_type, aggregate_id)
);
CREATE INDEX inbox_retries_by_time ON inbox_retries (consumer, next_attempt_at);
INSERT INTO pavedroad_migrations (name) VALUES ('inbox/0002');
