"""native.py PEER SCHEMA EVENT N: validates or serializes the parsed event N times."""

import json
import sys

peer, schema, text, turns = sys.argv[1:]
event = json.loads(text)

if peer == "jsonschema-rs":
    import jsonschema_rs

    validate = jsonschema_rs.validator_for(json.loads(schema)).validate
    for _ in range(int(turns)):
        validate(event)
else:
    from confluent_kafka.schema_registry import SchemaRegistryClient
    from confluent_kafka.schema_registry.json_schema import JSONSerializer
    from confluent_kafka.serialization import MessageField, SerializationContext

    registry = SchemaRegistryClient.new_client({"url": "mock://"})
    serialize = JSONSerializer(schema, registry, conf={"validate": peer == "confluent-validating"})
    context = SerializationContext("orders", MessageField.VALUE)
    for _ in range(int(turns)):
        serialize(event, context)
