CREATE TABLE IF NOT EXISTS pavedroad_migrations (name TEXT PRIMARY KEY, applied_at TIMESTAMPTZ NOT NULL DEFAULT now());

-- pavedroad idempotency/0001
-- One row for each operation. Do not partition by time: a key could then be inserted twice.
CREATE TABLE idempotency_keys (
    tenant_id        TEXT NOT NULL,
    endpoint         TEXT NOT NULL,
    idem_key         TEXT NOT NULL,
    fingerprint      BYTEA NOT NULL,
    status           TEXT NOT NULL DEFAULT 'in_progress', -- then 'completed'; 'expired' is the tombstone of an opaque key
    version          BIGINT NOT NULL DEFAULT 1,           -- the fencing token; a takeover increments it
    locked_until     TIMESTAMPTZ,                         -- the end of the lease
    recovery_point   TEXT,
    recovery_state   BYTEA,                               -- erased on completion
    request          BYTEA,                               -- for the resolver; erased on completion
    response_code    INT,
    response_headers TEXT,                                -- URL-encoded, which preserves every byte
    response_body    BYTEA,
    key_has_time     BOOLEAN NOT NULL,                    -- the key starts with a UUIDv7
    created_at       TIMESTAMPTZ NOT NULL DEFAULT now(),
    expires_at       TIMESTAMPTZ NOT NULL,                -- created_at plus the TTL
    PRIMARY KEY (tenant_id, endpoint, idem_key)
);
CREATE INDEX idempotency_keys_to_prune ON idempotency_keys (expires_at) WHERE status = 'completed';
CREATE INDEX idempotency_keys_to_resolve ON idempotency_keys (created_at) WHERE status = 'in_progress';
INSERT INTO pavedroad_migrations (name) VALUES ('idempotency/0001');

-- pavedroad outbox/0001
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
INSERT INTO pavedroad_migrations (name) VALUES ('outbox/0001');
