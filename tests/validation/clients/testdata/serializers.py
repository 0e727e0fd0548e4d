"""serializers.py REGISTRY SERVER: validates what the serializers of confluent-kafka write.

Each serializer registers its schema while the validation server runs. The output has a
line for each record: its topic, its kind, and "valid" or the first rule violated.
"""

from __future__ import annotations

import base64
import http.client
import importlib
import json
import sys
from typing import Any, NamedTuple

from confluent_kafka import schema_registry
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

Value = dict[str, Any]


class Record(NamedTuple):
    topic: str
    value: bytes | None
    headers: list[tuple[str, str | bytes | None]]


PAYLOAD: Value = {"order_id": "o_1", "amount_minor": 7, "currency": "EUR"}
EVENT: Value = {
    "event_id": "01938c22-10aa-7c43-9b1e-000000000001",
    "event_type": "order.paid",
    "schema_version": 1,
    "aggregate_type": "order",
    "aggregate_id": "o_1",
    "aggregate_version": 1,
    "occurred_at": "2026-03-01T09:30:00.125Z",
    "producer": "order-service",
    "correlation_id": "req_1",
    "payload": PAYLOAD,
}
PLACES = {"prefix": schema_registry.prefix_schema_id_serializer, "header": schema_registry.header_schema_id_serializer}

registry = schema_registry.SchemaRegistryClient({"url": sys.argv[1]})
server = http.client.HTTPConnection(sys.argv[2], timeout=60)
messages = importlib.import_module("shop_pb2")  # the test generates the module


def avro_schema(name: str, value: object) -> object:
    if isinstance(value, dict):
        return {"type": "record", "name": name, "fields": [{"name": k, "type": avro_schema(k, v)} for k, v in value.items()]}
    return "long" if isinstance(value, int) else "string"


def json_schema(value: object) -> object:
    if isinstance(value, dict):
        return {"type": "object", "properties": {k: json_schema(v) for k, v in value.items()}, "required": list(value)}
    return {"type": "integer" if isinstance(value, int) else "string"}


def serialize(topic: str, value: Value) -> Record:
    shape, schema_format, place = topic.split(".")
    name = "Paid" if shape == "plain" else "Event"
    conf = {"schema.id.serializer": PLACES[place], "subject.name.strategy": schema_registry.topic_subject_name_strategy}
    headers: list[tuple[str, str | bytes | None]] = []
    context = SerializationContext(topic, MessageField.VALUE, headers)
    if schema_format == "avro":
        data = AvroSerializer(registry, json.dumps(avro_schema(name, value)), conf=conf)(value, context)
    elif schema_format == "json":
        data = JSONSerializer(json.dumps(json_schema(value)), registry, conf=conf)(value, context)
    else:
        message = getattr(messages, name)
        data = ProtobufSerializer(message, registry, conf=conf)(message(**value), context)
    assert bool(headers) == (place == "header")
    return Record(topic, data, headers)


def with_unknown_id(record: Record) -> Record:
    def spoil(data: object) -> bytes:
        assert isinstance(data, bytes)
        return data[:2] + b"\x7f\x7f\x7f" + data[5:]

    if record.headers:
        return record._replace(headers=[(key, spoil(value)) for key, value in record.headers])
    return record._replace(value=spoil(record.value))


def encode(data: object) -> str:
    assert isinstance(data, bytes)
    return base64.b64encode(data).decode()


def report(kind: str, record: Record) -> None:
    headers = [{"key": key, "value": encode(value)} for key, value in record.headers]
    batch = {"records": [{"topic": record.topic, "headers": headers, "value": encode(record.value)}]}
    server.request("POST", "/v1/validate/batch", json.dumps(batch))
    [verdict] = json.load(server.getresponse())["verdicts"]
    print(record.topic, kind, "valid" if verdict["valid"] else verdict["faults"][0]["rule"])
    print(record.topic, kind, verdict, file=sys.stderr)


def check(topic: str, value: Value) -> None:
    record = serialize(topic, value)
    assert record.value
    report("intact", record)
    report("truncated", record._replace(value=record.value[:-2]))
    report("unknown-id", with_unknown_id(record))
    if value is PAYLOAD:
        report("without-topic-options", record._replace(topic="other." + topic))
    else:
        report("bad-envelope", serialize(topic, EVENT | {"event_id": "1"}))
        report("bad-payload", serialize(topic, EVENT | {"payload": PAYLOAD | {"amount_minor": -1}}))


for schema_format in "avro", "json", "protobuf":
    for place in PLACES:
        check(f"plain.{schema_format}.{place}", PAYLOAD)
        check(f"envelope.{schema_format}.{place}", EVENT)
