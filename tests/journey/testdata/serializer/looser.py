"""looser.py REGISTRY: a producer whose serializers register the reviewed schemas, and then looser ones.

It prints the result of each record, with any warnings.
"""

from __future__ import annotations

import contextlib
import sys
from pathlib import Path

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

import evctl

registry = SchemaRegistryClient({"url": sys.argv[1]})
outcomes: list[evctl.Outcome] = []
validator = evctl.Validator(
    "contracts.zip",
    registry=sys.argv[1],
    topics={"orders": "Order", "refunds": "Refund"},
    timeout=60,
    args=["--fetch-timeout=60s"],
    on_result=outcomes.append,
)


def send(topic: str, file: str, *amounts: int | None) -> None:
    schema = Path(file).read_text()
    serializer = AvroSerializer(registry, schema) if file.endswith(".avsc") else JSONSerializer(schema, registry)
    serialize = evctl.ValidatingSerializer(validator, serializer)
    for amount in amounts:
        with contextlib.suppress(evctl.InvalidRecordError):
            serialize({"amount": amount}, SerializationContext(topic, MessageField.VALUE))
        outcome = outcomes.pop()
        print(file, amount, outcome.result, *outcome.warnings)


send("orders", "events/Order.avsc", 5)
send("orders", "../looser.avsc", 5, None, 6)
send("refunds", "events/Refund.json", 5)
send("refunds", "../looser.json", 5, -5, None, 6)
