"""Idempotency keys: one record for each tenant, endpoint and key, with a lease while the request runs."""

import hashlib
import json
import time
import uuid
from dataclasses import dataclass, field

import metrics
from database import Connection

TTL_SECONDS = 72 * 3600
RECORD = "tenant_id = %s AND endpoint = %s AND idem_key = %s"


@dataclass
class Response:
    status: int
    body: bytes
    headers: dict[str, str] = field(default_factory=dict)


def problem(status: int, code: str) -> Response:
    return Response(status, json.dumps({"code": code}).encode(), {"Retry-After": "1"} if status in (409, 503) else {})


@dataclass
class Claim:
    """The right to run a request. The version keeps out a holder whose lease another request has taken over."""

    scope: tuple[str, str, str]
    version: int

    def key_for(self, step: str) -> str:
        """The key of a call to another system, the same in each attempt."""
        return hashlib.sha256(json.dumps([*self.scope, step]).encode()).hexdigest()

    def complete(self, db: Connection, response: Response) -> None:
        """Stores the response. Call it in the transaction of the effect."""
        stored = db.execute(
            f"UPDATE idempotency_keys SET status = %s, body = %s, recovery_point = 'finished' WHERE {RECORD} AND version = %s",
            (response.status, response.body, *self.scope, self.version),
        )
        if stored.rowcount != 1:
            raise TimeoutError("another request has taken the key over")

    def release(self, db: Connection) -> None:
        db.execute(f"UPDATE idempotency_keys SET locked_until = now() WHERE {RECORD} AND version = %s", (*self.scope, self.version))


def begin(db: Connection, tenant: str, endpoint: str, key: str, request: bytes) -> Claim | Response:
    """Claims a key, or returns the response to a request that must not run."""
    try:
        parsed = uuid.UUID(key)
    except ValueError:
        return problem(400, "idempotency_key_invalid")
    if parsed.version != 7:
        return problem(400, "idempotency_key_invalid")
    if time.time() - (parsed.int >> 80) / 1000 > TTL_SECONDS:
        return problem(422, "idempotency_key_expired")

    scope, fingerprint = (tenant, endpoint, key), hashlib.sha256(request).digest()
    claimed = db.execute(
        """INSERT INTO idempotency_keys AS k (tenant_id, endpoint, idem_key, fingerprint, locked_until)
           VALUES (%s, %s, %s, %s, now() + interval '3 seconds')
           ON CONFLICT (tenant_id, endpoint, idem_key) DO UPDATE SET locked_until = excluded.locked_until, version = k.version + 1
           WHERE k.status IS NULL AND k.locked_until < now() AND k.fingerprint = excluded.fingerprint
           RETURNING version""",
        (*scope, fingerprint),
    ).fetchone()
    if claimed:
        return Claim(scope, claimed[0])

    first, status, body = db.execute(f"SELECT fingerprint, status, body FROM idempotency_keys WHERE {RECORD}", scope).fetchall()[0]
    if first != fingerprint:
        metrics.MISMATCHES.inc()
        return problem(422, "idempotency_key_reused")
    if status is None:
        return problem(409, "idempotency_key_in_progress")
    metrics.REPLAYS.inc()
    return Response(status, body, {"Idempotent-Replayed": "true"})
