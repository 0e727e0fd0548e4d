"""Prints what the CloudEvents SDK writes for an amount, which is the JSON argument."""
import base64
import json
import sys

from cloudevents.core.bindings import http, kafka
from cloudevents.core.v1.event import CloudEvent
from cloudevents.v1 import conversion as old_http
from cloudevents.v1.http import CloudEvent as OldEvent
from cloudevents.v1.kafka import conversion as old_kafka

data = {"amount": json.loads(sys.argv[1])}


def attributes():
    return {
        "type": "com.example.paid",
        "source": "https://example.com/the%20shop",
        "subject": "Bestellung 1 für 5 €",
        "dataschema": "https://example.com/order.paid/1",
        "datacontenttype": "application/json",
    }


def message(headers, value):
    text = {k: v.decode() if isinstance(v, bytes) else v for k, v in headers.items()}
    raw = value.encode() if isinstance(value, str) else value
    return {"Headers": text, "Value": base64.b64encode(raw).decode()}


out = {"Kafka": [], "HTTP": []}
for write in (kafka.to_structured_event, kafka.to_binary_event):
    m = write(CloudEvent(attributes(), data))
    out["Kafka"].append(message(m.headers, m.value))
for write in (old_kafka.to_structured, old_kafka.to_binary):
    m = write(OldEvent(attributes(), data))
    out["Kafka"].append(message(m.headers, m.value))
for write in (http.to_structured_event, http.to_binary_event):
    m = write(CloudEvent(attributes(), data))
    out["HTTP"].append(message(m.headers, m.body))
for write in (old_http.to_structured, old_http.to_binary):
    out["HTTP"].append(message(*write(OldEvent(attributes(), data))))
json.dump(out, sys.stdout)
