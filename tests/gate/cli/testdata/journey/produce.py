"""produce.py REGISTRY BROKER: writes three records to each of the topics orders (Avro),
invoices (JSON Schema) and parcels (Protobuf) with Confluent's serializers, which use the
latest registered versions and register nothing."""

import base64
import sys

from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient, topic_subject_name_strategy
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

registry = SchemaRegistryClient({"url": sys.argv[1]})
conf = {
    "auto.register.schemas": False,
    "use.latest.version": True,
    "subject.name.strategy": topic_subject_name_strategy,
}


def load(pool, name, schema):
    for ref in schema.references or []:
        load(pool, ref.name, registry.get_version(ref.subject, ref.version, fmt="serialized").schema)
    file = descriptor_pb2.FileDescriptorProto.FromString(base64.b64decode(schema.schema_str))
    file.name = name
    pool.Add(file)


pool = descriptor_pool.DescriptorPool()
load(pool, "parcels.proto", registry.get_latest_version("parcels-value", fmt="serialized").schema)
Parcel = message_factory.GetMessageClass(pool.FindMessageTypeByName("acme.Parcels"))

event = {"id": "e1", "total": {"id": "m1"}, "note": "only the pushed version has this field"}
topics = {
    "orders": (AvroSerializer(registry, conf=conf), event),
    "invoices": (JSONSerializer(None, registry, conf=conf), {"id": "e1", "total": {"id": "m1"}}),
    "parcels": (ProtobufSerializer(Parcel, registry, conf=conf), Parcel(**event)),
}
producer = Producer({"bootstrap.servers": sys.argv[2]})
errors = []
for topic, (serialize, value) in topics.items():
    for _ in range(3):
        data = serialize(value, SerializationContext(topic, MessageField.VALUE))
        producer.produce(topic, data, on_delivery=lambda error, _: error and errors.append(error))
if producer.flush(30) or errors:
    sys.exit(f"not delivered: {errors}")
