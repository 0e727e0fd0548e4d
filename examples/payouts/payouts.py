"""The operation sendPayout: a transfer at the bank, then the payout, its event and its response in one transaction."""

import json
import os
import time
import urllib.error
import urllib.request
import uuid
from dataclasses import asdict, dataclass

import metrics
import outbox
from database import Connection
from idempotency import Claim, Response, problem

BANK_TIMEOUT_SECONDS = 2.0


@dataclass
class Payout:
    reference: str
    payee: str
    amount_minor: int


def parse(body: bytes) -> Payout | None:
    try:
        payout = Payout(**json.loads(body))
    except (TypeError, ValueError):
        return None
    names = all(isinstance(name, str) and 0 < len(name) <= 64 and name.isprintable() for name in (payout.reference, payout.payee))
    return payout if names and type(payout.amount_minor) is int and 0 < payout.amount_minor < 2**63 else None


def transfer(payout: Payout, key: str, deadline: float) -> bool:
    """Returns whether the bank paid. An OSError means that the outcome is unknown; only the client retries."""
    headers = {"Content-Type": "application/json", "Idempotency-Key": key}
    request = urllib.request.Request(f"http://{os.environ['BANK']}/transfers", json.dumps(asdict(payout)).encode(), headers)
    try:
        urllib.request.urlopen(request, timeout=max(0.001, min(BANK_TIMEOUT_SECONDS, deadline - time.monotonic()))).close()
    except urllib.error.HTTPError as error:
        if error.code == 402:
            return False
        raise
    return True


def send(db: Connection, claim: Claim, tenant: str, payout: Payout, deadline: float) -> Response:
    try:
        paid = transfer(payout, claim.key_for("transfer"), deadline)
    except OSError:
        metrics.UNKNOWN_OUTCOMES.inc()
        claim.release(db)
        return problem(503, "outcome_unknown")
    if not paid:
        declined = problem(402, "transfer_declined")
        claim.complete(db, declined)
        return declined

    payout_id = str(uuid.uuid4())
    sent = {"payout_id": payout_id, **asdict(payout)}
    response = Response(201, json.dumps(sent).encode())
    row = (payout_id, tenant, payout.reference, payout.payee, payout.amount_minor)
    with db.transaction():
        db.execute("INSERT INTO payouts VALUES (%s, %s, %s, %s, %s)", row)
        outbox.add(db, "payout.sent", payout_id, sent)
        claim.complete(db, response)
    return response
