-- pavedroad idempotency/0002
-- Apply this migration in one transaction. Requests queue behind it while it waits for a lock, so it
-- gives up soon, unless the session has set a lock_timeout. Repeat it after a lock timeout.
--
-- Requests also wait while it builds an index. For a table above 64 MB, first run these lines one by one,
-- outside a transaction. If a build fails, drop its index with DROP INDEX CONCURRENTLY, and repeat its line.
--   BEGIN; SET LOCAL lock_timeout = '1500ms'; ALTER TABLE idempotency_keys ADD COLUMN IF NOT EXISTS content BYTEA; COMMIT;
--   CREATE UNIQUE INDEX CONCURRENTLY idempotency_keys_by_content ON idempotency_keys (tenant_id, idem_key, content) WHERE content IS NOT NULL;
--   CREATE INDEX CONCURRENTLY idempotency_keys_without_content ON idempotency_keys (tenant_id, idem_key) WHERE content IS NULL;
SELECT set_config('lock_timeout', '1500ms', true) WHERE current_setting('lock_timeout') = '0';
DO $check$ BEGIN
    IF (SELECT count(*) FILTER (WHERE indisvalid) < CASE WHEN pg_relation_size(to_regclass('idempotency_keys')) > 64 << 20 THEN 2 ELSE count(*) END
        FROM pg_index WHERE indexrelid IN (to_regclass('idempotency_keys_by_content'), to_regclass('idempotency_keys_without_content'))) THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'idempotency_keys is too large to index while requests wait, or a new index is invalid; '
            'first run the lines in the comment of migration idempotency/0002, which "evctl pavedroad sql idempotency" prints';
    END IF;
END $check$;

-- content is the digest by which a request is found whatever its route is called. Earlier versions of the
-- library leave it NULL. host is that of the request, and host_routed says whether its route names the host.
ALTER TABLE idempotency_keys ADD COLUMN IF NOT EXISTS content BYTEA, ADD COLUMN host TEXT, ADD COLUMN host_routed BOOLEAN;
CREATE UNIQUE INDEX IF NOT EXISTS idempotency_keys_by_content ON idempotency_keys (tenant_id, idem_key, content) WHERE content IS NOT NULL;
CREATE INDEX IF NOT EXISTS idempotency_keys_without_content ON idempotency_keys (tenant_id, idem_key) WHERE content IS NULL;

-- The requests that succeeded in the last minutes, to count those that return under another key.
CREATE TABLE idempotency_recent (
    request  BIGINT PRIMARY KEY, -- a digest of tenant and content
    seen_at  TIMESTAMPTZ NOT NULL DEFAULT now(),
    repeated BOOLEAN NOT NULL DEFAULT false
);
INSERT INTO pavedroad_migrations (name) VALUES ('idempotency/0002');
