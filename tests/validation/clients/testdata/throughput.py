"""throughput.py BUNDLE BROKER TOPIC RECORD N: prints the share of its throughput that a validating producer keeps.

Each of five rounds sends N records with validate_many and N without.
The two ways alternate in short blocks, so that a change in the machine's speed affects both.
"""

import json
import resource
import statistics
import sys
import time

from confluent_kafka import Producer

import evctl

BATCH = 1000
BLOCK = 5 * BATCH

bundle, broker, topic, text, turns = sys.argv[1:]
records, keys = [json.loads(text)] * BATCH, [b"o_1"] * BATCH
producer = Producer({"bootstrap.servers": broker, "enable.metrics.push": False})


def delivered(error: object, _: object) -> None:
    assert not error, error


def send_block(validator: "evctl.Validator | None") -> float:
    start = time.process_time()
    for _ in range(BLOCK // BATCH):
        values = [json.dumps(record).encode() for record in records]
        if validator:
            for outcome in validator.validate_many(topic, values, keys):
                assert not outcome.error, outcome.error
        for value, key in zip(values, keys):
            producer.produce(topic, value, key, on_delivery=delivered)
        producer.poll(0)
    assert producer.flush(60) == 0
    return time.process_time() - start


def time_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(blocks: int) -> tuple[float, float]:
    """Returns the CPU seconds without validation, and those with validation and the child."""
    plain, validating, before = 0.0, 0.0, time_of_children()
    with evctl.Validator(bundle) as validator:
        validator.validate(topic, text.encode(), keys[0])
        for _ in range(blocks):
            plain += send_block(None)
            validating += send_block(validator)
    child = time_of_children() - before
    assert child > 0, "the child's time was not counted"
    return plain, validating + child


send_block(None)  # connects
start_of_child = statistics.median(measure(0)[1] for _ in range(3))
rounds = [measure(max(1, int(turns) // BLOCK)) for _ in range(5)]
shares = [plain / (validating - start_of_child) for plain, validating in rounds]
print(f"{statistics.median(shares):.2f} in the median, from {min(shares):.2f} to {max(shares):.2f}")
