"""The wrapper, with the real confluent-kafka."""

from __future__ import annotations

import asyncio
import json
import unittest
from typing import Any
from unittest import mock

from shop import FIELDS, INVALID, VALID, Case

import evctl

try:
    from confluent_kafka import SerializingProducer
    from confluent_kafka.error import ValueSerializationError
    from confluent_kafka.serialization import MessageField, SerializationContext, StringSerializer
except ImportError:
    raise unittest.SkipTest("confluent-kafka is not installed") from None


class Serializer(Case):
    def test_producer_refuses_values_and_keys(self) -> None:
        validator = self.open()
        settings = {
            "key.serializer": evctl.ValidatingSerializer(validator, StringSerializer()),
            "value.serializer": evctl.ValidatingSerializer(validator),
            "log_level": 0,
        }
        producer: Any = SerializingProducer(settings)  # without a broker, records stay in its queue
        self.addCleanup(producer.purge)
        event = validator.envelope(**FIELDS)
        producer.produce("events", "o_1", event)
        for topic, value, rule in ("orders", INVALID, "envelope/payload-valid"), ("events", event, "envelope/record-key"):
            with self.assertRaises(ValueSerializationError) as caught:
                producer.produce(topic, "o_2", value)
            self.assertEqual(getattr(caught.exception.exception, "rule", None), rule)
        self.assertEqual(validator.counts["valid"], 1)

    def test_headers_of_the_inner_serializer_are_passed(self) -> None:
        def serialize(value: object, ctx: Any) -> str:
            ctx.headers.append(("added", b"2"))
            return json.dumps(value)

        validator = mock.Mock(evctl.Validator)
        evctl.ValidatingSerializer(validator, serialize)({}, SerializationContext("t", MessageField.VALUE, [("given", b"1")]))
        validator.validate.assert_called_once_with("t", "{}", mock.ANY, [("given", b"1"), ("added", b"2")])

    def test_asynchronous_serializer(self) -> None:
        async def serialize(value: bytes, _: object) -> bytes:
            return value

        wrapper = evctl.ValidatingSerializer(self.open(), serialize)
        context = SerializationContext("orders", MessageField.VALUE)
        self.assertEqual(asyncio.run(wrapper(VALID, context)), VALID)
        self.assertRaises(evctl.InvalidRecordError, asyncio.run, wrapper(INVALID, context))

    def test_optional_methods_are_those_of_the_inner_serializer(self) -> None:
        validator, inner = mock.Mock(evctl.Validator), mock.Mock()
        self.assertIs(evctl.ValidatingSerializer(validator, inner).set_cluster_id_resolver, inner.set_cluster_id_resolver)
        self.assertFalse(hasattr(evctl.ValidatingSerializer(validator), "set_cluster_id_resolver"))
