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
