"""The frames of `evctl serve --stdio`. See docs/reference/serve.md."""

from __future__ import annotations

import enum
import struct
from collections.abc import Iterable, Mapping, Sequence
from typing import Union

from ._results import InvalidRecordError, NoVerdictError, Outcome, Result, Violation


class Key(enum.Enum):
    UNKNOWN = enum.auto()


Data = Union[bytes, bytearray, memoryview, str, None]
Headers = Union[Mapping[str, Data], Iterable[tuple[str, Data]], None]

LENGTH = struct.Struct(">i")
_NULL = LENGTH.pack(-1)
_UNKNOWN = LENGTH.pack(-2)
# The warning for a record that passes without a check: a dead letter, or a record of an unchecked topic.
_EXEMPT = Violation(rule="envelope/payload-unchecked", field="", message="")


def request(topic: str, value: Data, key: Data | Key, headers: Headers) -> bytes:
    """Returns a frame that holds a copy of the record."""
    fields = [_field(topic), _field(value), _UNKNOWN if isinstance(key, Key) else _field(key)]
    if headers:
        for name, content in headers.items() if isinstance(headers, Mapping) else headers:
            fields += _field(name), _field(content)
    return _field(b"".join(fields))


def requests(topic: str, values: Sequence[Data], keys: Sequence[Data] | None, headers: Sequence[Headers] | None) -> list[bytes]:
    """Returns a frame for each value. Bytes are encoded inline, because a call costs as much as the encoding."""
    if headers:
        return [request(topic, value, keys[i] if keys else Key.UNKNOWN, headers[i]) for i, value in enumerate(values)]
    start, pack = _field(topic), LENGTH.pack
    ends = [pack(len(key)) + key if type(key) is bytes else _field(key) for key in keys] if keys else [_UNKNOWN] * len(values)
    head = struct.Struct(f">i{len(start)}si").pack  # the frame's length, the topic and the value's length
    size = len(start) + LENGTH.size
    return [
        head(size + len(value) + len(end), start, len(value)) + value + end if type(value) is bytes else _field(start + _field(value) + end)
        for value, end in zip(values, ends)
    ]


def _field(data: Data) -> bytes:
    if data is None:
        return _NULL
    if isinstance(data, str):
        data = data.encode()
    elif not isinstance(data, bytes):
        try:
            data = memoryview(data).tobytes()
        except TypeError:
            raise TypeError(f"a record holds bytes, str or None, not {type(data).__name__}: serialize it first") from None
    return LENGTH.pack(len(data)) + data


def texts(frame: bytes) -> list[str]:
    """Returns the fields of a frame from the child."""
    fields = []
    end = 0
    while end + LENGTH.size <= len(frame):
        start = end + LENGTH.size
        end = start + max(LENGTH.unpack_from(frame, end)[0], 0)
        fields.append(frame[start:end].decode(errors="replace"))
    return fields


def outcome(topic: str, answer: bytes, if_invalid: Result) -> Outcome:
    if not answer:
        return Outcome(topic, "valid")
    kind, *rest = texts(answer) or [""]
    violations = [Violation(*rest[i : i + 3]) for i in range(0, len(rest) - 2, 3)]
    if kind == "warning" and _EXEMPT in violations:
        return Outcome(topic, "unchecked")
    if kind == "warning":
        return Outcome(topic, "valid", warnings=tuple(violation.rule for violation in violations))
    if kind == "invalid" and violations:
        return Outcome(topic, if_invalid, InvalidRecordError(violations, topic))
    cause = rest[0] if kind == "error" and rest else f"evctl gave an answer of the unknown kind {kind!r}"
    return Outcome(topic, "unchecked", NoVerdictError(cause))
