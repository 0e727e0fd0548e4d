"""The generated and encoded fields of an envelope."""

from __future__ import annotations

import base64
import json
import os
import time
import uuid
from collections.abc import Mapping
from datetime import datetime, timezone


def new_event_id() -> str:
    """Returns a version 7 UUID (RFC 9562, section 5.7)."""
    data = bytearray((time.time_ns() // 1_000_000).to_bytes(6, "big") + os.urandom(10))
    data[6] = data[6] & 0x0F | 0x70
    data[8] = data[8] & 0x3F | 0x80
    return str(uuid.UUID(bytes=bytes(data)))


def timestamp(moment: datetime | str | None) -> str:
    if isinstance(moment, str):
        return moment
    moment = moment or datetime.now(timezone.utc)
    if moment.utcoffset() is None:
        raise ValueError("occurred_at has no time zone: use datetime.now(timezone.utc), or set tzinfo")
    return moment.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def encode(fields: Mapping[str, object], payload: object) -> bytes:
    """Leaves out the fields that are None."""
    event = {name: value for name, value in fields.items() if value is not None}
    if isinstance(payload, (bytes, bytearray, memoryview)):
        event["payload"] = base64.b64encode(payload).decode()
    elif isinstance(payload, Mapping):
        event["payload"] = dict(payload)
    else:
        raise TypeError(f"payload must be a dict, or bytes of Avro or Protobuf, not {type(payload).__name__}")
    return json.dumps(event, separators=(",", ":"), ensure_ascii=False, allow_nan=False).encode()
