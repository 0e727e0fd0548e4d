"""throughput.py none|each|batch BUNDLE BROKER TOPIC RECORD N: serializes, validates and sends the record N times."""

import json
import sys

from confluent_kafka import Producer

import evctl

BATCH = 1000

validation, bundle, broker, topic, text, turns = sys.argv[1:]
records, keys = [json.loads(text)] * BATCH, [b"o_1"] * BATCH
producer = Producer({"bootstrap.servers": broker, "queue.buffering.max.messages": 0})


def delivered(error: object, _: object) -> None:
    assert not error, error


with evctl.Validator(bundle) as validator:
    for _ in range(int(turns) // BATCH):
        values = [json.dumps(record).encode() for record in records]
        if validation == "batch":
            for outcome in validator.validate_many(topic, values, keys):
                assert not outcome.error, outcome.error
        for value, key in zip(values, keys):
            if validation == "each":
                validator.validate(topic, value, key)
            producer.produce(topic, value, key, on_delivery=delivered)
        producer.poll(0)
assert producer.flush(60) == 0
