"""Validates Kafka records through `evctl validate --serve ADDRESS`. Needs only Python 3.10."""

import base64
import http.client
import json
import socket
import threading
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

HeaderValue = bytes | str | None
Headers = Sequence[tuple[str, HeaderValue]] | Mapping[str, HeaderValue] | None  # as confluent-kafka takes them
Verdict = dict[str, Any]  # "valid", and "faults" or "error" if that is false


class Record(NamedTuple):
    topic: str
    value: bytes | None  # None is a tombstone
    headers: Headers = ()


class ValidationError(Exception):
    """The base of the client's errors. By itself, it means that the server refused the request."""


class InvalidRecord(ValidationError):
    def __init__(self, verdict: Verdict) -> None:
        super().__init__(verdict)
        self.verdict = verdict


class ServerUnavailable(ValidationError):
    """The server did not respond, so nothing was checked. The next call connects again."""


class Validator:
    """Threads may share a Validator, and then take turns. Create it after a fork."""

    def __init__(self, address: str, timeout: float = 5.0) -> None:
        """The address is unix:PATH or 127.0.0.1:PORT. The timeout is in seconds."""
        self._lock = threading.Lock()
        self._connection: http.client.HTTPConnection
        if address.startswith("unix:"):
            self._connection = _UnixConnection(address.removeprefix("unix:"), timeout)
        else:
            self._connection = http.client.HTTPConnection(address, timeout=timeout)

    def validate(self, topic: str, value: bytes | None, headers: Headers = ()) -> None:
        """Raises a ValidationError unless the record is valid."""
        [verdict] = self.validate_batch([Record(topic, value, headers)])
        if not verdict["valid"]:
            raise InvalidRecord(verdict)

    def validate_batch(self, records: Iterable[Record]) -> list[Verdict]:
        """Returns the verdicts of at most 1,000 records, in order."""
        body = json.dumps({"records": [_encode(record) for record in records]}).encode()
        try:
            try:
                status, text = self._post(body)
            except ConnectionError:  # the server restarted, or closed an idle connection
                status, text = self._post(body)
        except (OSError, http.client.HTTPException) as error:
            raise ServerUnavailable(f"the validation server is unavailable: {error}") from error
        if not text.startswith('{"valid":') or status not in (200, 422):
            raise ValidationError(f"the validation server responded with {status}: {text}")
        verdicts: list[Verdict] = json.loads(text)["verdicts"]
        return verdicts

    def close(self) -> None:
        with self._lock:
            self._connection.close()

    def _post(self, body: bytes) -> tuple[int, str]:
        if not self._lock.acquire(timeout=self._connection.timeout or -1):
            raise TimeoutError("timed out behind other threads")
        try:
            self._connection.request("POST", "/v1/validate/batch", body)
            response = self._connection.getresponse()
            return response.status, response.read().decode(errors="replace")
        except BaseException:
            self._connection.close()  # a late response must not answer the next request
            raise
        finally:
            self._lock.release()


class _UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str, timeout: float) -> None:
        super().__init__("localhost", timeout=timeout)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def _encode(record: Record) -> dict[str, object]:
    pairs = record.headers.items() if isinstance(record.headers, Mapping) else record.headers or ()
    headers = [{"key": key, "value": _base64(value)} for key, value in pairs]
    return {"topic": record.topic, "headers": headers, "value": _base64(record.value)}


def _base64(value: bytes | str | None) -> str | None:
    if isinstance(value, str):
        value = value.encode()
    return None if value is None else base64.b64encode(value).decode()
