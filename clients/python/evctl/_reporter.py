"""Counts outcomes, and passes them to the callback or the log."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable
from typing import get_args

from ._results import Outcome, Result

_LOG_INTERVAL = 10.0  # seconds between two lines about one result


class Reporter:
    def __init__(self, callback: Callable[[Outcome], object] | None, observing: bool) -> None:
        self._callback = callback
        self._observing = observing
        self._lock = threading.RLock()
        self._next_line: dict[str, float] = {}
        self.counts: dict[Result, int] = dict.fromkeys(get_args(Result), 0)

    def report(self, outcome: Outcome) -> None:
        result = outcome.result
        with self._lock:
            self.counts[result] += 1
        if self._callback is not None:
            try:
                self._callback(outcome)
            except Exception:
                self._log("callback", "on_result failed", traceback=True)
        elif self._observing and result != "valid":
            self._log(result, f"{self.counts[result]} {result} so far: {outcome.error or 'the queue is full or closed'}")

    def _log(self, kind: str, message: str, traceback: bool = False) -> None:
        now = time.monotonic()
        if now >= self._next_line.get(kind, now):
            self._next_line[kind] = now + _LOG_INTERVAL
            logging.getLogger("evctl").warning("evctl: %s", message, exc_info=traceback)
