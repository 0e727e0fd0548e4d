"""producer.py REGISTRY SETTINGS: a producer with the schema and the bundle of the current folder.

For each line of input, it serializes one order with Confluent's serializer. It prints the version
that was written, the record's result with any warnings, and the results of all cuts of the record.
"""

import contextlib
import json
import sys
from pathlib import Path

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

import evctl

address, settings = sys.argv[1:]
registry = SchemaRegistryClient({"url": address})
schema = Path("src/main/avro/Order.avsc").read_text()
order = {field["name"]: 4599 for field in json.loads(schema)["fields"]}
outcomes: list[evctl.Outcome] = []
validator = evctl.Validator(
    "src/main/resources/contracts.zip",
    registry=address,
    topics={"orders": "Order"},
    unchecked=["*"],
    require_all=True,
    timeout=60,
    on_result=outcomes.append,
)
serialize = evctl.ValidatingSerializer(validator, AvroSerializer(registry, schema, conf=json.loads(settings)))


def version_of(record: bytes) -> int:
    schema_id = int.from_bytes(record[1:5], "big")
    versions = registry.get_versions("orders-value")
    return next(n for n in versions if registry.get_version("orders-value", n).schema_id == schema_id)


for _ in sys.stdin:
    outcomes.clear()
    record = serialize(order, SerializationContext("orders", MessageField.VALUE))
    assert record is not None
    # A cut at the end of a field leaves a whole record of an older version, which only the id tells apart.
    for length in range(5, len(record)):
        with contextlib.suppress(evctl.InvalidRecordError):
            validator.validate("orders", record[:length])
    whole, *cuts = outcomes
    print(f"version {version_of(record)}:", whole.result, *whole.warnings, end="; ")
    print("cut:", *sorted({cut.result for cut in cuts}), flush=True)
