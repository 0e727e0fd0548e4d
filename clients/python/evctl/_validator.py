"""The validator's public methods."""

from __future__ import annotations

import os
import threading
import uuid
import weakref
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from itertools import groupby
from typing import Literal

from . import _binary, _envelope, _frames
from ._frames import Data, Headers, Key
from ._observer import BATCH
from ._reporter import Reporter
from ._results import NoVerdictError, Outcome, Result
from ._sessions import Session, Sessions

_DEFAULT_REGISTRY = "events"


class Validator:
    """Validates records in a child process. Threads and forked processes may share one validator.

    Args:
        bundle: The file that `evctl bundle` wrote. Give this, `registry` or both.
        registry: The address of a schema registry. With a bundle, the registry resolves schema ids.
        topics: The subject, or the subjects, of each topic whose records have no envelope.
        unchecked: The topics whose records pass. With a prefix that ends in *, or "*", envelopes are still checked.
        require_all: Fails at start-up if a subject is missing or cannot be loaded.
        mode: "enforce" raises errors. "observe" validates in the background, and only reports.
        timeout: The seconds to wait for a verdict, a restart included.
        queue_size: The number of records that may wait when observing.
        on_result: Is called with the outcome of each record, from any thread.
        binary: The path of evctl. The default is EVCTL_BINARY, or else the wheel's binary.
        args: Further flags of `evctl serve`.

    Raises:
        StartupError: The binary cannot run, or the schemas cannot be loaded.
    """

    def __init__(
        self,
        bundle: str | os.PathLike[str] | None = None,
        *,
        registry: str | None = None,
        topics: Mapping[str, str | Sequence[str]] | None = None,
        unchecked: Sequence[str] = (),
        require_all: bool = False,
        mode: Literal["enforce", "observe"] = "enforce",
        timeout: float = 5.0,
        queue_size: int = 10_000,
        on_result: Callable[[Outcome], object] | None = None,
        binary: str | os.PathLike[str] | None = None,
        args: Sequence[str] = (),
    ) -> None:
        if not bundle and not registry:
            raise ValueError("give bundle, registry or both")
        if mode not in ("enforce", "observe"):
            raise ValueError(f"mode must be 'enforce' or 'observe', not {mode!r}")
        if not 0 < timeout < threading.TIMEOUT_MAX or queue_size < 1:
            raise ValueError("timeout and queue_size must be positive and finite")
        if isinstance(args, str):
            raise TypeError("args must be a list of flags, not a str")
        if isinstance(unchecked, str):
            raise TypeError("unchecked must be a list of topics, not a str")

        command = [_binary.find(binary), "serve", "--stdio"]
        if bundle:
            # The path is absolute because a restart may follow a change of the working directory.
            command.append(f"--bundle={os.path.abspath(bundle)}")
        if registry:
            command.append(f"--registry={registry}")
        if require_all:
            command.append("--require-all")
        for topic, subjects in (topics or {}).items():
            command.append(f"--topic={topic}={subjects if isinstance(subjects, str) else ','.join(subjects)}")
        command += [f"--unchecked={topic}" for topic in unchecked]
        command += args

        self._observing = observing = mode == "observe"
        self._registry = _DEFAULT_REGISTRY
        self._sessions = Sessions(lambda: Session(command, timeout, queue_size, Reporter(on_result, observing)))
        weakref.finalize(self, self._sessions.release)
        if bundle or require_all or not observing:
            self._registry = self._sessions.current().supervisor.start()

    def validate(self, topic: str | None, value: Data, key: Data | Key = Key.UNKNOWN, headers: Headers = None) -> None:
        """Validates one record. An outbox row has the topic "" or None, and a tombstone has the value None.

        An omitted key is not checked, while None means that the record has no key.

        Raises:
            InvalidRecordError: When enforcing, the record breaks its contract.
            NoVerdictError: When enforcing, the record could not be checked in time.
        """
        session = self._sessions.current()
        topic = topic or ""
        if self._observing:
            try:
                session.observer.submit(topic, _frames.request(topic, value, key, headers))
            except Exception as error:
                session.reporter.report(Outcome(topic, "unchecked", NoVerdictError(str(error))))
            return
        request = _frames.request(topic, value, key, headers)
        try:
            outcome = _frames.outcome(topic, session.supervisor.ask([request])[0], "refused")
        except NoVerdictError as error:
            outcome = Outcome(topic, "unchecked", error)
        session.reporter.report(outcome)
        if outcome.error:
            raise outcome.error

    def validate_many(
        self, topic: str | None, values: Sequence[Data], keys: Sequence[Data] | None = None, headers: Sequence[Headers] | None = None
    ) -> list[Outcome]:
        """Returns each record's outcome, in order. Send no record whose outcome has an error. When observing, all are unchecked."""
        if any(isinstance(c, (str, bytes, Mapping)) or len(c) != len(values) for c in (values, keys, headers) if c is not None):
            raise ValueError("values, keys and headers must be lists with one entry for each record")
        topic = topic or ""
        if self._observing:
            for i, value in enumerate(values):
                self.validate(topic, value, keys[i] if keys else Key.UNKNOWN, headers[i] if headers else None)
            return [Outcome(topic, "unchecked")] * len(values)
        session, valid = self._sessions.current(), Outcome(topic, "valid")
        requests = _frames.requests(topic, values, keys, headers)
        outcomes: list[Outcome] = []
        while batch := requests[len(outcomes) : len(outcomes) + BATCH]:  # other threads can ask between two parts
            try:
                outcomes += [_frames.outcome(topic, answer, "refused") if answer else valid for answer in session.supervisor.ask(batch)]
            except NoVerdictError as error:
                outcomes += [Outcome(topic, "unchecked", error)] * (len(requests) - len(outcomes))
        for outcome, equal in groupby(outcomes):
            session.reporter.report(outcome, len(list(equal)))
        return outcomes

    def envelope(
        self,
        *,
        event_type: str,
        schema_version: int,
        aggregate_type: str,
        aggregate_id: str,
        aggregate_version: int,
        producer: str,
        correlation_id: str,
        payload: Mapping[str, object] | bytes,
        writer_epoch: int | None = None,
        origin_region: str | None = None,
        schema_ref: str | None = None,
        traceparent: str | None = None,
        event_id: uuid.UUID | str | None = None,
        occurred_at: datetime | str | None = None,
    ) -> bytes:
        """Returns an event as JSON, without validating it. `writer_epoch` and `origin_region` select version 2.

        A resent event must keep its id, so build an event once and store the bytes.
        """
        if not schema_ref and (writer_epoch is not None or origin_region is not None):
            registry = self._sessions.current().supervisor.registry or self._registry
            schema_ref = f"{registry}/{event_type}@{schema_version}"
        fields = {
            "event_id": str(event_id or _envelope.new_event_id()),
            "event_type": event_type,
            "schema_version": schema_version,
            "schema_ref": schema_ref or None,
            "aggregate_type": aggregate_type,
            "aggregate_id": aggregate_id,
            "aggregate_version": aggregate_version,
            "writer_epoch": writer_epoch,
            "origin_region": origin_region,
            "occurred_at": _envelope.timestamp(occurred_at),
            "producer": producer,
            "correlation_id": correlation_id,
            "traceparent": traceparent or None,
        }
        return _envelope.encode(fields, payload)

    @property
    def counts(self) -> dict[Result, int]:
        """The number of this process's records for each result."""
        return dict(self._sessions.current().reporter.counts)

    def close(self) -> None:
        """Waits briefly for the observing queue, and ends the child. The interpreter's exit does the same."""
        self._sessions.current().close()

    def __enter__(self) -> Validator:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
