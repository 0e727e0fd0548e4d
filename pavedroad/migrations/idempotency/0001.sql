CREATE TABLE idempotency_keys (tenant_id TEXT, endpoint TEXT, idem_key TEXT, PRIMARY KEY (tenant_id, endpoint, idem_key));
