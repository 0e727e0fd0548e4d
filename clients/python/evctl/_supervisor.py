"""Keeps a child running, and gives it to one thread at a time."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Sequence

from ._child import Child
from ._results import NoVerdictError, StartupError

_FIRST_BACKOFF = 0.05
_LAST_BACKOFF = 5.0
_START_LIMIT = 10.0  # seconds, unless the timeout is longer
_CLOSE_LIMIT = 1.0


class Supervisor:
    def __init__(self, command: Sequence[str], timeout: float) -> None:
        self._command = command
        self._timeout = timeout
        self._start_limit = max(timeout, _START_LIMIT)
        # An RLock knows its owner, so it can be released wherever an interrupt strikes.
        self._lock = threading.RLock()
        self._busy = False
        self._closed = False
        self._child: Child | None = None
        self._backoff = _FIRST_BACKOFF
        self._next_start = 0.0
        self._failure = ""
        self.registry: str | None = None  # the name that a child last gave

    def start(self) -> str:
        """Starts the first child, waits for it, and returns the registry's name."""
        try:
            self._child = child = Child(self._command)
            self.registry = child.registry(child.started + self._start_limit)
            if self.registry is None:
                raise StartupError(f"evctl was not ready within {self._start_limit:g} s: check its source of schemas, or raise timeout")
            return self.registry
        except BaseException:
            self._discard("")
            raise

    def ask(self, requests: Sequence[bytes]) -> list[bytes]:
        """Returns the answers to the first requests, at least one, or raises NoVerdictError."""
        deadline = time.monotonic() + self._timeout
        try:
            if not self._lock.acquire(timeout=self._timeout):
                raise NoVerdictError(f"evctl was busy with other records for {self._timeout:g} s")
            if self._busy:  # a signal handler has interrupted this thread's own exchange
                with contextlib.closing(Supervisor(self._command, self._timeout)) as spare:
                    return spare.ask(requests)
            try:
                self._busy = True
                return self._ask(requests, deadline)
            finally:
                self._busy = False
        finally:
            try:
                self._lock.release()
            except RuntimeError:
                pass  # not acquired

    def _ask(self, requests: Sequence[bytes], deadline: float) -> list[bytes]:
        for _ in range(2):  # validation has no effects, so the next child may be asked again
            child = self._ready_child(deadline)
            answers = child.exchange(requests, deadline, self._timeout)
            if answers:
                self._backoff = _FIRST_BACKOFF
                return answers
            late = time.monotonic() >= deadline
            self._discard(f"evctl gave no answer within {self._timeout:g} s" if late else "evctl ended without an answer")
        raise NoVerdictError(self._failure)

    def _ready_child(self, deadline: float) -> Child:
        if self._child and self._child.owes_answer():
            self._discard("evctl was interrupted")
        if self._closed:
            raise NoVerdictError("the validator is closed")
        try:
            child = self._child or self._restart(deadline)
            registry = child.registry(deadline)
        except StartupError as error:
            self._discard(str(error))
            raise NoVerdictError(self._failure) from None
        if registry is None:
            # A start outlives the record that caused it, or else a slow start would never finish.
            if time.monotonic() > child.started + self._start_limit:
                self._discard(f"evctl was not ready within {self._start_limit:g} s")
            raise NoVerdictError(f"evctl was not ready within {self._timeout:g} s")
        self.registry = registry
        return child

    def _restart(self, deadline: float) -> Child:
        if self._next_start >= deadline:
            raise NoVerdictError(self._failure)
        time.sleep(max(self._next_start - time.monotonic(), 0))
        if self._closed:
            raise NoVerdictError("the validator is closed")
        self._child = Child(self._command)
        return self._child

    def _discard(self, failure: str, patience: float = 0) -> None:
        child, self._child = self._child, None
        if child:
            child.stop(patience)
        self._failure = failure
        self._next_start = time.monotonic() + self._backoff
        self._backoff = min(2 * self._backoff, _LAST_BACKOFF)

    def close(self) -> None:
        self._closed = True
        locked = self._lock.acquire(timeout=_CLOSE_LIMIT)
        try:
            if locked and not self._busy:
                self._discard("", patience=_CLOSE_LIMIT)
            elif child := self._child:
                child.kill()  # the thread that waits for the child discards it
        finally:
            if locked:
                self._lock.release()

    def abandon(self) -> None:
        if self._child:
            self._child.abandon()
