"""Validates records in the background."""

from __future__ import annotations

import queue
import sys
import threading

from . import _frames
from ._reporter import Reporter
from ._results import NoVerdictError, Outcome
from ._supervisor import Supervisor

DRAIN_LIMIT = 2.0
_EXIT_PRIORITY = 100  # before multiprocessing closes the queues that a callback may use
_QUEUE_BYTES = 32 << 20
BATCH = 2000  # each exchange waits for the interpreter's lock, so one record at a time would fall behind a busy sender


class Observer:
    def __init__(self, supervisor: Supervisor, reporter: Reporter, queue_size: int) -> None:
        self._supervisor = supervisor
        self._reporter = reporter
        self._queue: queue.SimpleQueue[tuple[str, bytes] | None] = queue.SimpleQueue()
        self._lock = threading.RLock()
        self._free_records = queue_size
        self._free_bytes = _QUEUE_BYTES
        self._closed = False
        self._thread: threading.Thread | None = None

    def submit(self, topic: str, request: bytes) -> None:
        with self._lock:
            if not self._closed and self._free_records > 0 and self._free_bytes >= len(request):
                self._thread = self._thread or self._start()
                self._free_records -= 1
                self._free_bytes -= len(request)
                self._queue.put((topic, request))
                return
        self._reporter.report(Outcome(topic, "skipped"))

    def _start(self) -> threading.Thread:
        thread = threading.Thread(target=self._run, name="evctl-observer", daemon=True)
        thread.start()
        # A forked worker of multiprocessing runs only these finalizers, and no exit handlers.
        workers = sys.modules.get("multiprocessing")
        if workers and workers.parent_process():
            workers.util.Finalize(None, self.close, args=(DRAIN_LIMIT,), exitpriority=_EXIT_PRIORITY)
        return thread

    def _run(self) -> None:
        batch = []
        while record := self._queue.get():
            batch.append(record)
            if self._queue.empty() or len(batch) == BATCH:
                self._check(batch)
                batch = []
        self._check(batch)

    def _check(self, batch: list[tuple[str, bytes]]) -> None:
        while batch:
            requests = [request for _, request in batch]
            try:
                answers = self._supervisor.ask(requests)
                outcomes = [_frames.outcome(topic, answer, "observed") for (topic, _), answer in zip(batch, answers)]
            except Exception as error:
                outcomes = [Outcome(topic, "unchecked", NoVerdictError(str(error))) for topic, _ in batch]
            done = len(outcomes)
            size = sum(map(len, requests[:done]))
            with self._lock:
                self._free_records += done
                self._free_bytes += size
            for outcome in outcomes:
                self._reporter.report(outcome)
            batch = batch[done:]

    def close(self, patience: float) -> None:
        """Takes no more records, and waits for those in the queue."""
        with self._lock:
            self._closed = True
            self._queue.put(None)
        if self._thread and self._thread is not threading.current_thread():
            self._thread.join(patience)
