"""One `evctl serve --stdio` process."""

from __future__ import annotations

import contextlib
import io
import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Sequence
from typing import cast

from . import _frames
from ._results import StartupError

_WATCH_INTERVAL = 0.1
_SMALLEST_PIPE = 4096  # bytes that can be written without a reader
_READ_SIZE = 65536
_ZEROS = re.compile(rb"\0+")


class Child:
    """Serves one caller at a time.

    The caller blocks on the pipes, because Windows cannot poll them. A watchdog thread
    kills a process that misses its deadline, which ends the blocked call.
    """

    def __init__(self, command: Sequence[str]) -> None:
        # A group of its own keeps Ctrl-C away from a process that does not yet ignore it.
        flags = getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0)
        try:
            # Unbuffered pipes have no lock and no pending bytes for a fork to inherit.
            self._process = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0, start_new_session=True, creationflags=flags
            )
        except OSError as error:
            raise StartupError(f"cannot run {command[0]}: {error.strerror}") from error
        self._input = cast(io.RawIOBase, self._process.stdin)
        self._output = cast(io.RawIOBase, self._process.stdout)
        self._unread = bytearray()
        self._deadline: float | None = None
        self._greeting: list[str] = []
        self._greeted = threading.Event()
        self.started = time.monotonic()
        try:
            threading.Thread(target=self._watch, name="evctl-watchdog", daemon=True).start()
        except RuntimeError as error:
            self._greeted.set()
            self.stop()
            raise StartupError(f"cannot watch evctl: {error}") from error

    def registry(self, deadline: float) -> str | None:
        """Waits until the process is ready, and returns the registry's name. None means that it is still starting."""
        if not self._greeted.is_set() and not self._greeted.wait(deadline - time.monotonic()):
            return None
        if len(self._greeting) < 2:
            raise StartupError("evctl ended before it was ready: see its message on standard error")
        if self._greeting[0] != "ready":
            raise StartupError(self._greeting[1])
        return self._greeting[1]

    def owes_answer(self) -> bool:
        """Tells whether an exchange was cut short. The next answer would then belong to an earlier record."""
        return self._deadline is not None

    def exchange(self, requests: Sequence[bytes], deadline: float, timeout: float) -> list[bytes]:
        """Returns the answers until the process ends. The first is due at the deadline, and each other within the timeout."""
        self._deadline = deadline
        data = b"".join(requests)
        if len(requests) > 1 and len(data) > _SMALLEST_PIPE:
            # The process stops reading while its answers are unread.
            threading.Thread(target=self._write, args=(data,), name="evctl-writer", daemon=True).start()
        else:
            self._write(data)
        answers = []
        while (answer := self._read()) is not None:
            answers.append(answer)
            if zeros := _ZEROS.match(self._unread):  # takes a run of empty frames, which valid records get, in one step
                empty = zeros.end() // _frames.LENGTH.size
                answers += [b""] * empty
                del self._unread[: empty * _frames.LENGTH.size]
            if len(answers) == len(requests):
                self._deadline = None
                break
            self._deadline = time.monotonic() + timeout
        return answers

    def _write(self, data: bytes) -> None:
        try:
            written = self._input.write(data) or 0
            while written < len(data):
                written += self._input.write(memoryview(data)[written:]) or 0
        except (OSError, ValueError):  # the pipe is broken or closed
            self.kill()

    def _read(self) -> bytes | None:
        """Returns the next frame, or None at the end of the output."""
        unread, start = self._unread, _frames.LENGTH.size
        while len(unread) < (end := start + int.from_bytes(unread[:start], "big")):
            chunk = self._output.read(_READ_SIZE)
            if not chunk:
                return None
            unread += chunk
        frame = bytes(unread[start:end])
        del unread[:end]
        return frame

    def _watch(self) -> None:
        self._greeting = _frames.texts(self._read() or b"")
        self._greeted.set()
        while self._process.poll() is None:
            deadline = self._deadline
            if deadline is not None and deadline <= time.monotonic():
                self.kill()
            time.sleep(_WATCH_INTERVAL)

    def kill(self) -> None:
        """May be called from any thread."""
        if sys.platform == "win32":
            self._process.kill()
        elif self._process.poll() is None:
            with contextlib.suppress(OSError):
                os.killpg(self._process.pid, signal.SIGKILL)  # the binary may be a script that holds the pipes too

    def stop(self, patience: float = 0) -> None:
        """Ends the process, by force after `patience` seconds, and reaps it."""
        self._input.close()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(patience)
        self.kill()
        self._process.wait()
        self._greeted.wait(_WATCH_INTERVAL)  # until then the watchdog reads the output
        self._output.close()

    def abandon(self) -> None:
        """Closes the copies of the pipes after a fork. The process belongs to the parent."""
        self._process.returncode = 0
        self._input.close()
        self._output.close()
