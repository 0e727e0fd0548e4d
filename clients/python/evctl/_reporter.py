"""Counts outcomes, and passes them to the callback or the log."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable
from typing import get_args

from ._results import InvalidRecordError, Outcome, Result

_LOG_INTERVAL = 10.0  # seconds between two lines about one result


class Reporter:
    def __init__(self, callback: Callable[[Outcome], object] | None, observing: bool) -> None:
        self._callback = callback
        self._observing = observing
        self._lock = threading.RLock()
        self._next_line: dict[str, float] = {}
        self.counts: dict[Result, int] = dict.fromkeys(get_args(Result), 0)

    def report(self, outcome: Outcome, times: int = 1) -> None:
        result = outcome.result
        with self._lock:
            self.counts[result] += times
        if self._callback is not None:
            for _ in range(times):
                try:
                    self._callback(outcome)
                except InvalidRecordError as error:  # a traceback would quote the record
                    self._log("callback", f"on_result failed: {_cause(error)}")
                except Exception:
                    self._log("callback", "on_result failed", traceback=True)
        elif self._observing and (outcome.error or result == "skipped"):
            self._log(result, f"{self.counts[result]} {result} so far: {_cause(outcome.error)}")

    def _log(self, kind: str, message: str, traceback: bool = False) -> None:
        now = time.monotonic()
        if now >= self._next_line.get(kind, now):
            self._next_line[kind] = now + _LOG_INTERVAL
            logging.getLogger("evctl").warning("evctl: %s", message, exc_info=traceback)


def _cause(error: Exception | None) -> str:
    if isinstance(error, InvalidRecordError):
        # A violation's message may quote the record, so the log has only the rule and the field.
        return f"a record of topic {error.topic!r} is invalid at {error.field!r} [{error.rule}]"
    return str(error or "the queue is full or closed")
