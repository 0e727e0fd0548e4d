"""Drives the Python package for the Go tests: drive.py COMMAND BUNDLE [ARGUMENT]."""

from __future__ import annotations

import base64
import functools
import os
import sys
from collections.abc import Callable
from typing import Any

import evctl


def decode(field: str) -> bytes | None:
    return None if field == "-" else base64.b64decode(field)


def parse(line: str) -> dict[str, Any]:
    """Returns the arguments of validate and of produce. An unknown key is left out."""
    topic, key, value, *rest = line.rstrip("\n").split("\t")
    headers = [(name, decode(content)) for name, content in zip(rest[::2], rest[1::2])]
    record = {"topic": topic, "value": decode(value), "headers": headers}
    return record if key == "?" else {**record, "key": decode(key)}


def answer(action: Callable[..., None], success: str) -> None:
    for line in sys.stdin:
        try:
            action(**parse(line))
            print(success, flush=True)
        except evctl.InvalidRecordError as error:
            print("invalid", error.rule, error.field, flush=True)
        except evctl.NoVerdictError:
            print("unchecked", flush=True)


def verdicts(validator: evctl.Validator) -> None:
    answer(validator.validate, "valid")


def envelopes(validator: evctl.Validator) -> None:
    build = functools.partial(
        validator.envelope,
        schema_version=1,
        aggregate_type="order",
        aggregate_id="o_1",
        aggregate_version=1,
        producer="orders",
        correlation_id="c",
    )
    payload = {"order_id": 'o_1 "é"', "amount_minor": 7, "currency": "EUR"}
    for event in (
        build(event_type="order.paid", payload=payload),
        build(event_type="order.paid", payload=payload, writer_epoch=1, origin_region="eu-west-1"),
        build(event_type="order.counted", payload=b"\x0a"),
    ):
        print(base64.b64encode(event).decode(), flush=True)


def send(validator: evctl.Validator, broker: str) -> None:
    from confluent_kafka import SerializingProducer
    from confluent_kafka.error import ValueSerializationError

    serializer = evctl.ValidatingSerializer(validator)
    producer: Any = SerializingProducer({"bootstrap.servers": broker, "key.serializer": serializer, "value.serializer": serializer})

    def deliver(**record: Any) -> None:
        reports: list[object] = []
        try:
            producer.produce(**record, on_delivery=lambda error, _: reports.append(error))
        except ValueSerializationError as error:
            raise error.exception or error from None
        producer.flush(30)
        if reports != [None]:
            sys.exit(f"not delivered: {reports}")

    answer(deliver, "sent")


def repeat(validator: evctl.Validator, times: str) -> None:
    validate = functools.partial(validator.validate, **parse(sys.stdin.readline()))
    for _ in range(int(times)):
        validate()


if __name__ == "__main__":
    commands: dict[str, Callable[..., None]] = {"verdicts": verdicts, "envelopes": envelopes, "send": send, "repeat": repeat}
    with evctl.Validator(sys.argv[2], registry=os.environ.get("DRIVER_REGISTRY")) as opened:
        commands[sys.argv[1]](opened, *sys.argv[3:])
