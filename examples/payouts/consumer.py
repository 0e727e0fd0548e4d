"""The consumer of orders.events: each paid order adds to the earnings once."""

import json
import os
import socket

import psycopg
from confluent_kafka import Consumer, KafkaException

from database import Connection, connect


def apply(db: Connection, record: bytes) -> None:
    event = json.loads(record)
    if event["event_type"] != "order.paid":
        return
    row = (event["payload"]["order_id"], event["payload"]["amount_minor"])
    with db.transaction():
        is_new = db.execute("INSERT INTO inbox (event_id) VALUES (%s) ON CONFLICT DO NOTHING", (event["event_id"],)).rowcount
        if is_new:
            db.execute("INSERT INTO earnings (order_id, amount_minor) VALUES (%s, %s)", row)


def handle(db: Connection, key: bytes | None, record: bytes) -> None:
    """A bad event becomes a dead letter, and so do the later events of its order."""
    if not db.execute("SELECT FROM dead_letters WHERE record_key = %s", (key,)).rowcount:
        try:
            return apply(db, record)
        except (KeyError, TypeError, ValueError, psycopg.DataError, psycopg.IntegrityError):
            pass
    db.execute("INSERT INTO dead_letters (record_key, record) VALUES (%s, %s)", (key, record))


def consume() -> None:
    consumer = Consumer(
        {
            "bootstrap.servers": os.environ["KAFKA"],
            "group.id": "payouts",
            "group.instance.id": socket.gethostname(),  # one instance on a host; a restart waits for no dead member
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
        }
    )
    consumer.subscribe(["orders.events"])
    with connect() as db:
        while True:
            message = consumer.poll(1)
            if message is None:
                continue
            if error := message.error():
                raise KafkaException(error)
            handle(db, message.key(), message.value() or b"")
            consumer.commit(message=message)
