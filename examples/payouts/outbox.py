"""The outbox and its relay."""

import json
import os
import time
import uuid
from collections.abc import Mapping
from datetime import UTC, datetime

from confluent_kafka import KafkaError, KafkaException, Message, Producer

from database import Connection, connect


def add(db: Connection, event_type: str, payout_id: str, payload: Mapping[str, object]) -> None:
    """Stores an event. Call it in the transaction of the change."""
    event = {
        "event_id": str(uuid.uuid4()),
        "event_type": event_type,
        "schema_version": 1,
        "aggregate_type": "payout",
        "aggregate_id": payout_id,
        "aggregate_version": 1,
        "occurred_at": datetime.now(UTC).isoformat(),
        "producer": "payouts",
        "payload": payload,
    }
    db.execute("INSERT INTO outbox (aggregate_id, event) VALUES (%s, %s)", (payout_id, json.dumps(event)))


def relay() -> None:
    """Publishes the outbox. A row is deleted only after the broker has acknowledged its event."""
    producer = Producer({"bootstrap.servers": os.environ["KAFKA"], "enable.idempotence": True})

    def delivered(error: KafkaError | None, _: Message) -> None:
        if error:
            raise KafkaException(error)

    with connect() as db:
        while True:
            with db.transaction():
                rows = db.execute("SELECT id, aggregate_id, event FROM outbox ORDER BY id LIMIT 100 FOR UPDATE").fetchall()
                for _, key, event in rows:
                    producer.produce("payouts.events", key=key, value=event, on_delivery=delivered)
                producer.flush()
                db.execute("DELETE FROM outbox WHERE id = ANY(%s)", ([row[0] for row in rows],))
            time.sleep(0.2)
