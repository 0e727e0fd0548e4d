"""The state of a validator, which each process has for itself."""

from __future__ import annotations

import os
import weakref
from collections.abc import Callable, Sequence

from ._observer import DRAIN_LIMIT, Observer
from ._reporter import Reporter
from ._supervisor import Supervisor

_REPORT_LIMIT = 0.5


class Session:
    def __init__(self, command: Sequence[str], timeout: float, queue_size: int, reporter: Reporter) -> None:
        self.reporter = reporter
        self.supervisor = Supervisor(command, timeout)
        self.observer = Observer(self.supervisor, reporter, queue_size)

    def close(self) -> None:
        self.observer.close(DRAIN_LIMIT)
        self.supervisor.close()
        self.observer.close(_REPORT_LIMIT)  # the rest of the queue is now reported as unchecked


class Sessions:
    """A forked process must use none of its parent's pipes, locks and threads."""

    def __init__(self, create: Callable[[], Session]) -> None:
        self._create = create
        self._by_process: dict[int, Session] = {}
        if hasattr(os, "register_at_fork"):
            leave = weakref.WeakMethod(self._leave_inherited)
            os.register_at_fork(after_in_child=lambda: (method := leave()) and method())

    def current(self) -> Session:
        # The process id also reveals a fork that runs no hooks, such as that of uWSGI.
        process = os.getpid()
        if session := self._by_process.get(process):
            return session
        self._leave_inherited()
        return self._by_process.setdefault(process, self._create())

    def _leave_inherited(self) -> None:
        for process in list(self._by_process):
            if process != os.getpid() and (session := self._by_process.pop(process, None)):
                session.supervisor.abandon()

    def release(self) -> None:
        """Closes this process's session. An exit handler that validates later gets a new one."""
        if session := self._by_process.pop(os.getpid(), None):
            session.close()
