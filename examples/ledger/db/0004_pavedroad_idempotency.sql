-- pavedroad idempotency/0002
-- content is the digest by which a request is found whatever its route is called. Earlier versions
-- of the library leave it NULL. On a large table, first run the next three statements by hand,
-- with CREATE INDEX CONCURRENTLY. This migration then only waits for the running requests.
ALTER TABLE idempotency_keys ADD COLUMN IF NOT EXISTS content BYTEA;
CREATE UNIQUE INDEX IF NOT EXISTS idempotency_keys_by_content ON idempotency_keys (tenant_id, idem_key, content) WHERE content IS NOT NULL;
CREATE INDEX IF NOT EXISTS idempotency_keys_without_content ON idempotency_keys (tenant_id, idem_key) WHERE content IS NULL;

-- The requests that succeeded in the last minutes, to count those that return under another key.
CREATE TABLE idempotency_recent (
    request  BIGINT PRIMARY KEY, -- a digest of tenant and content
    seen_at  TIMESTAMPTZ NOT NULL DEFAULT now(),
    repeated BOOLEAN NOT NULL DEFAULT false
);
INSERT INTO pavedroad_migrations (name) VALUES ('idempotency/0002');
