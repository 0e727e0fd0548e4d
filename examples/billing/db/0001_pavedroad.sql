CREATE TABLE IF NOT EXISTS pavedroad_migrations (name TEXT PRIMARY KEY, applied_at TIMESTAMPTZ NOT NULL DEFAULT now());

-- pavedroad inbox/0001
-- The events that each consumer has applied. Not partitioned: the id must be unique across days.
CREATE TABLE inbox (
  consumer    TEXT NOT NULL,
  event_id    UUID NOT NULL,
  received_at TIMESTAMPTZ NOT NULL DEFAULT now(),
  PRIMARY KEY (consumer, event_id)
);
CREATE INDEX inbox_by_time ON inbox (consumer, received_at);

-- The high-water mark of each aggregate, which is also its lock. Never pruned.
CREATE TABLE inbox_aggregates (
  consumer          TEXT NOT NULL,
  aggregate_type    TEXT NOT NULL,
  aggregate_id      TEXT NOT NULL,
  writer_epoch      BIGINT NOT NULL DEFAULT 0,
  aggregate_version BIGINT NOT NULL DEFAULT 0,
  first_seen        TIMESTAMPTZ NOT NULL DEFAULT now(),
  PRIMARY KEY (consumer, aggregate_type, aggregate_id)
);

-- The records that were received and not applied. A malformed record has no aggregate ('').
CREATE TABLE inbox_dead_letters (
  dead_letter_id    BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  consumer          TEXT NOT NULL,
  digest            BYTEA NOT NULL, -- SHA-256 of record
  event_id          UUID,
  aggregate_type    TEXT NOT NULL,
  aggregate_id      TEXT NOT NULL,
  writer_epoch      BIGINT NOT NULL,
  aggregate_version BIGINT NOT NULL,
  status            TEXT NOT NULL CHECK (status IN ('dead', 'gap', 'parked', 'stale', 'malformed', 'discarded')),
  reason            TEXT NOT NULL,
  first_seen        TIMESTAMPTZ NOT NULL DEFAULT now(),
  updated_at        TIMESTAMPTZ NOT NULL DEFAULT now(),
  record            BYTEA NOT NULL,
  UNIQUE (consumer, digest)
);
CREATE INDEX inbox_dead_letters_in_order
  ON inbox_dead_letters (consumer, aggregate_type, aggregate_id, writer_epoch, aggregate_version, dead_letter_id)
  WHERE status IN ('dead', 'gap', 'parked');
INSERT INTO pavedroad_migrations (name) VALUES ('inbox/0001');
