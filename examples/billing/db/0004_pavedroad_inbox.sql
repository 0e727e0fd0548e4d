
-- pavedroad inbox/0003
-- Apply this migration in one transaction. Consumers queue behind it while it waits for a lock, so it
-- gives up soon, unless the session has set a lock_timeout. Repeat it after a lock timeout.
SELECT set_config('lock_timeout', '1500ms', true) WHERE current_setting('lock_timeout') = '0';

-- Where the record was first read. NULL is unknown.
ALTER TABLE inbox_dead_letters ADD COLUMN origin_topic TEXT, ADD COLUMN origin_partition INTEGER, ADD COLUMN origin_offset BIGINT;
-- The event that was applied in the place of this one.
ALTER TABLE inbox_dead_letters ADD COLUMN corrected_by UUID;
-- A stub has taken the id, and the event has had no effect.
ALTER TABLE inbox_positions ADD COLUMN stub BOOLEAN NOT NULL DEFAULT false;

-- Who gave up a dead letter, and why. Never pruned, so it does not hold the record's bytes.
CREATE TABLE inbox_discards (
  consumer       TEXT NOT NULL,
  dead_letter_id BIGINT NOT NULL,
  discarded_by   TEXT NOT NULL,
  discarded_at   TIMESTAMPTZ NOT NULL DEFAULT now(),
  why            TEXT NOT NULL,
  letter         JSON NOT NULL, -- the dead letter as it was listed
  PRIMARY KEY (consumer, dead_letter_id)
);
INSERT INTO pavedroad_migrations (name) VALUES ('inbox/0003');
