"""A producer that was written against release 0.6. Do not adapt it to a later release."""

from queue import Queue
from types import SimpleNamespace

import evctl


def shipped(validator: evctl.Validator, boxes: int) -> bytes:
    return validator.envelope(
        event_type="order.shipped",
        schema_version=1,
        aggregate_type="order",
        aggregate_id="o_1",
        aggregate_version=1,
        producer="shop",
        correlation_id="r_1",
        payload={"boxes": boxes},
    )


def send(validator: evctl.Validator, topic: str, value: bytes) -> None:
    serialize = evctl.ValidatingSerializer(validator)
    try:
        sent = serialize(value, SimpleNamespace(topic=topic, field="value", headers=None))
        print("valid" if sent == value else "changed")
    except evctl.InvalidRecordError as error:
        print(error.rule, error.violations[0].field)


with evctl.Validator("contracts.zip", topics={"refunds": "Refund"}, unchecked=["logs.*"], require_all=True, timeout=60) as enforcing:
    send(enforcing, "orders", shipped(enforcing, 1))
    send(enforcing, "orders", shipped(enforcing, -1))
    send(enforcing, "refunds", b"\x48019b76da-a800-7000-8000-000000000001")
    send(enforcing, "refunds", b"\x04no")
    send(enforcing, "logs.web", b"hello")
    send(enforcing, "audit.logins", b"hello")
    send(enforcing, "shipments", b"{}")

outcomes: Queue[evctl.Outcome] = Queue()
with evctl.Validator(bundle="contracts.zip", mode="observe", timeout=60, queue_size=10, on_result=outcomes.put) as observing:
    observing.validate("orders", shipped(observing, -1), key="o_1", headers={"source": "shop"})
    outcome = outcomes.get(timeout=60)
print(f"{outcome.result} {observing.counts['observed']}: {outcome.topic}")

try:
    evctl.Validator("missing.zip")
except evctl.StartupError:
    print("no start")
