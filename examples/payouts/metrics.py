"""The four metrics of the standard."""

from prometheus_client import Counter, Gauge

from database import connect

REPLAYS = Counter("idempotency_replay", "Requests answered with a stored response.")
MISMATCHES = Counter("idempotency_fingerprint_mismatch", "Keys reused for a different request.")
UNKNOWN_OUTCOMES = Counter("ops_unknown_outcome", "Operations whose result is not known.")
STUCK = Gauge("idempotency_stuck_in_progress", "Operations that started and are overdue.")


def count_stuck() -> float:
    with connect() as db:
        rows = db.execute("SELECT count(*) FROM idempotency_keys WHERE status IS NULL AND locked_until < now()").fetchall()
    return float(rows[0][0])


STUCK.set_function(count_stuck)
