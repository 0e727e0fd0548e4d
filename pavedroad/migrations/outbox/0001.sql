-- Events that are committed and not yet published. id, aggregatetype, aggregateid, type and
-- payload have the names that Debezium's outbox router expects; route by topic.
CREATE TABLE outbox (
    seq               BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    id                UUID NOT NULL,
    topic             TEXT NOT NULL CHECK (topic <> ''),
    aggregatetype     TEXT NOT NULL,
    aggregateid       TEXT NOT NULL,
    aggregate_version BIGINT NOT NULL,
    writer_epoch      BIGINT NOT NULL DEFAULT 0,
    type              TEXT NOT NULL,
    payload           TEXT NOT NULL, -- the whole envelope; JSONB would change the validated bytes
    created_at        TIMESTAMPTZ NOT NULL DEFAULT clock_timestamp(),
    UNIQUE (aggregatetype, aggregateid, aggregate_version, writer_epoch)
);
-- Truncating the empty end of the table would lock writers out.
ALTER TABLE outbox SET (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);

-- A relay locks a bucket while it publishes the aggregates that hash to the bucket.
CREATE TABLE outbox_buckets (bucket SMALLINT PRIMARY KEY CHECK (bucket BETWEEN 0 AND 15));
INSERT INTO outbox_buckets SELECT generate_series(0, 15);

-- Events that the broker rejected, and the later events of their aggregates.
CREATE TABLE outbox_dead_letters (
    seq               BIGINT PRIMARY KEY,
    id                UUID NOT NULL,
    topic             TEXT NOT NULL,
    aggregatetype     TEXT NOT NULL,
    aggregateid       TEXT NOT NULL,
    aggregate_version BIGINT NOT NULL,
    writer_epoch      BIGINT NOT NULL,
    type              TEXT NOT NULL,
    payload           TEXT NOT NULL,
    created_at        TIMESTAMPTZ NOT NULL,
    reason            TEXT -- NULL: the event waits for an earlier one
);
CREATE INDEX outbox_dead_letters_by_aggregate ON outbox_dead_letters (aggregatetype, aggregateid, seq);
