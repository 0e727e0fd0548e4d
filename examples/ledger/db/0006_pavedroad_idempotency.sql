
-- pavedroad idempotency/0003
-- The operations that have failed after a possible effect. The resolver deletes a row once its operation
-- has finished, unless a person has settled it. No foreign key, so the migration makes no request wait.
CREATE TABLE idempotency_failures (
    tenant_id   TEXT NOT NULL,
    endpoint    TEXT NOT NULL,
    idem_key    TEXT NOT NULL,
    attempts    INTEGER NOT NULL DEFAULT 0, -- by the resolver
    counted_at  TIMESTAMPTZ,                -- the last of these
    last_error  TEXT NOT NULL DEFAULT '',
    queued      BOOLEAN NOT NULL DEFAULT false, -- for people
    settled_by  TEXT,
    settled_at  TIMESTAMPTZ,
    settled_why TEXT,
    PRIMARY KEY (tenant_id, endpoint, idem_key)
);
INSERT INTO pavedroad_migrations (name) VALUES ('idempotency/0003');
