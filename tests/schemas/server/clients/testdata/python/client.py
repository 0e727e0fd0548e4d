"""Calls the registry at the URL in the argument with confluent-kafka, and prints
"ok NAME" or "FAIL NAME: REASON" for each call."""

import json
import sys

from confluent_kafka.schema_registry import (
    ConfigCompatibilityLevel,
    Metadata,
    MetadataProperties,
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    SchemaRegistryError,
    ServerConfig,
    header_schema_id_serializer,
    prefix_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format, timestamp_pb2

registry = SchemaRegistryClient({"url": sys.argv[1]})


def client():
    """Returns the client without a cache that could answer for the server."""
    registry.clear_caches()
    return registry


def check(name, want, call):
    try:
        got = call(client())
    except SchemaRegistryError as error:
        got = want if want == ("error", error.error_code) else error
    except Exception as error:
        got = error
    print(f"ok {name}" if got == want else f"FAIL {name}: got {got!r} {got}, want {want!r}")


def record(name, *fields):
    fields = [{"name": "id", "type": "string"}, *fields]
    return json.dumps({"type": "record", "name": name, "namespace": "shop", "fields": fields}, separators=(",", ":"))


def calls():
    s = "orders-value"
    owner = {"owner": "sales"}
    first = Schema(record("Order"), "AVRO")
    second = Schema(record("Order", {"name": "n", "type": "int", "default": 0}), "AVRO", metadata=Metadata(None, MetadataProperties(owner), None))
    breaking = Schema(record("Order", {"name": "m", "type": "int"}), "AVRO")
    v1 = client().register_schema_full_response(s, first)
    check("register_schema again", v1.schema_id, lambda c: c.register_schema(s, first))
    check("register_schema_full_response", 2, lambda c: c.register_schema_full_response(s, second, True).version)
    check("register_schema incompatible", ("error", 409), lambda c: c.register_schema(s, breaking))
    check("register_schema invalid", ("error", 42201), lambda c: c.register_schema(s, Schema("{", "JSON")))
    check("get_schema", first.schema_str, lambda c: c.get_schema(v1.schema_id).schema_str)
    check("get_schema unknown", ("error", 40403), lambda c: c.get_schema(9999))
    check("get_schema_by_guid", first.schema_str, lambda c: c.get_schema_by_guid(v1.guid).schema_str)
    check("get_schema_types", ["AVRO", "JSON", "PROTOBUF"], lambda c: sorted(c.get_schema_types()))
    check("get_subjects_by_schema_id", [s], lambda c: c.get_subjects_by_schema_id(v1.schema_id))
    check("get_schema_versions", [(s, 1)], lambda c: [(v.subject, v.version) for v in c.get_schema_versions(v1.schema_id)])
    check("lookup_schema", v1.guid, lambda c: c.lookup_schema(s, first).guid)
    check("get_subjects", [s], lambda c: c.get_subjects())
    check("get_latest_version", 2, lambda c: c.get_latest_version(s).version)
    check("get_latest_with_metadata", 2, lambda c: c.get_latest_with_metadata(s, owner).version)
    check("get_version", v1.schema_id, lambda c: c.get_version(s, 1).schema_id)
    check("get_referenced_by", [], lambda c: c.get_referenced_by(s, 1))
    check("get_versions", [1, 2], lambda c: c.get_versions(s))
    check("get_contexts", ["."], lambda c: c.get_contexts())
    check("test_compatibility", True, lambda c: c.test_compatibility(s, second))
    check("test_compatibility_all_versions", False, lambda c: c.test_compatibility_all_versions(s, breaking))
    check("set_compatibility", {"compatibility": "FULL"}, lambda c: c.set_compatibility(s, "FULL"))
    check("get_compatibility", "FULL", lambda c: c.get_compatibility(s))
    config = ServerConfig(compatibility=ConfigCompatibilityLevel.FULL, compatibility_group="major")
    check("set_config", "major", lambda c: c.set_config(s, config)["compatibilityGroup"])
    check("get_config", "major", lambda c: c.get_config(s).compatibility_group)
    check("delete_config", "major", lambda c: c.delete_config(s).compatibility_group)
    check("update_mode", "READONLY", lambda c: c.update_mode(s, "READONLY"))
    check("get_mode", "READONLY", lambda c: c.get_mode(s))
    check("delete_mode", "READONLY", lambda c: c.delete_mode(s))
    check("update_global_mode", "READWRITE", lambda c: c.update_global_mode("READWRITE"))
    check("get_global_mode", "READWRITE", lambda c: c.get_global_mode())
    check("delete_version", 1, lambda c: c.delete_version(s, 1))
    check("get_versions deleted", [1, 2], lambda c: c.get_versions(s, deleted=True))
    check("delete_subject", [2], lambda c: c.delete_subject(s))
    check("delete_subject permanently", [1, 2], lambda c: c.delete_subject(s, permanent=True))


def referring(kind, name, money, order):
    client().register_schema(name, Schema(money, kind))
    return Schema(order, kind, [SchemaReference(name, name, 1)])


def message_classes():
    """Returns a top-level message, and a nested one that follows a map, of a file with two imports."""
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    key = 'field {name: "%s" number: %d label: LABEL_OPTIONAL type: TYPE_STRING}'
    for text in (
        'name: "shop/money.proto" message_type {name: "Money" %s}' % (key % ("id", 1)),
        """name: "shop/order.proto" dependency: ["shop/money.proto", "google/protobuf/timestamp.proto"]
        message_type {name: "Refund"
          field {name: "total" number: 1 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".shop.Money"}}
        message_type {name: "Batch"
          field {name: "tags" number: 1 label: LABEL_REPEATED type: TYPE_MESSAGE type_name: ".shop.Batch.TagsEntry"}
          nested_type {name: "TagsEntry" options {map_entry: true} %s %s}
          nested_type {name: "Order" %s
            field {name: "total" number: 2 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".shop.Money"}
            field {name: "at" number: 3 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp"}}}"""
        % (key % ("key", 1), key % ("value", 2), key % ("id", 1)),
    ):
        pool.Add(text_format.Parse('syntax: "proto3" package: "shop" ' + text, descriptor_pb2.FileDescriptorProto()))
    return [message_factory.GetMessageClass(pool.FindMessageTypeByName(name)) for name in ("shop.Refund", "shop.Batch.Order")]


def protobuf(message):
    kind = type(message)
    return message, lambda c, conf: ProtobufSerializer(kind, c, conf), lambda: ProtobufDeserializer(kind, schema_registry_client=client())


def round_trips():
    avro = referring("AVRO", "shop.Money", record("Money"), record("Order", {"name": "total", "type": "shop.Money"}))
    properties = {"id": {"type": "string"}, "total": {"$ref": "money.json"}}
    document = referring("JSON", "money.json", '{"type": "object"}', json.dumps({"title": "Order", "type": "object", "properties": properties}))
    event = {"id": "order", "total": {"id": "money"}}
    refund, order = message_classes()
    formats = {
        "Avro": (event, lambda c, conf: AvroSerializer(c, avro, conf=conf), lambda: AvroDeserializer(client())),
        "JSON": (event, lambda c, conf: JSONSerializer(document, c, conf=conf), lambda: JSONDeserializer(None, schema_registry_client=client())),
        "Protobuf": protobuf(refund(total={"id": "money"})),
        "Protobuf-nested": protobuf(order(**event, at={"seconds": 5})),
    }
    modes = {
        "registered": {},
        "looked up": {"auto.register.schemas": False},
        "normalized": {"normalize.schemas": True},
        "latest": {"auto.register.schemas": False, "use.latest.version": True},
    }
    for topic, (value, serializer, deserializer) in formats.items():
        for mode, conf in modes.items():
            if (topic, mode) == ("Protobuf-nested", "latest"):
                continue  # the serializer looks for the message at the top level only
            for place, write_id in (("prefix", prefix_schema_id_serializer), ("header", header_schema_id_serializer)):

                def trip(c):
                    context = SerializationContext(topic, MessageField.VALUE, {})
                    payload = serializer(c, {**conf, "schema.id.serializer": write_id})(value, context)
                    return deserializer()(payload, context), "__value_schema_id" in context.headers

                check(f"{topic} round trip with a reference, {mode}, {place}", (value, place == "header"), trip)


calls()
round_trips()
