"""A bundle and its records, for tests against the binary in EVCTL_BINARY."""

from __future__ import annotations

import atexit
import functools
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import evctl

PATIENCE = 60  # seconds; no test may depend on the machine's speed
for _limit in "_observer.DRAIN_LIMIT", "_sessions.DRAIN_LIMIT", "_supervisor._START_LIMIT":
    mock.patch(f"evctl.{_limit}", PATIENCE).start()

VALID = b'{"order_id":"o_1","amount_minor":7}'
INVALID = b'{"order_id":"o_1","amount_minor":-1}'
FIELDS: dict[str, Any] = {
    "event_type": "order.paid",
    "schema_version": 1,
    "aggregate_type": "order",
    "aggregate_id": "o_1",
    "aggregate_version": 1,
    "producer": "orders",
    "correlation_id": "c",
    "payload": {"order_id": "é", "amount_minor": 7},
}
_FILES = {
    "evctl.yaml": """version: 1
registry: {name: shop, dir: schemas}
envelope: {topics: {orders: {subject: order.paid, tombstones: true}}}
rules: {envelope/record-key: error}
""",
    "schemas/shop/order.lost/1.json": """{"type": "object", "properties": {"reason": {"type": "string"}}}""",
    "schemas/shop/order.paid/1.json": """{"type": "object", "required": ["order_id"],
"properties": {"order_id": {"type": "string"}, "amount_minor": {"type": "integer", "minimum": 0}}}""",
}


@functools.cache
def bundle() -> Path:
    folder = Path(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, folder)
    for name, text in _FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com"]
    write = [os.environ["EVCTL_BINARY"], "bundle", "-o", "contracts.zip"]
    for command in [*git, "init", "-b", "main"], [*git, "add", "."], [*git, "commit", "-m", "shop"], write:
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
    return folder / "contracts.zip"


def child_of(validator: evctl.Validator) -> int:
    child = validator._sessions.current().supervisor._child
    assert child
    return child._process.pid


def hang(validator: evctl.Validator) -> int:
    child = child_of(validator)
    os.kill(child, signal.SIGSTOP)
    os.waitpid(child, os.WUNTRACED)
    return child


class Case(unittest.TestCase):
    def open(self, **options: Any) -> evctl.Validator:
        validator = evctl.Validator(**{"bundle": bundle(), "timeout": PATIENCE, **options})
        self.addCleanup(validator.close)
        return validator

    def assert_works(self, validator: evctl.Validator) -> None:
        validator.validate("orders", VALID)
        self.assertRaises(evctl.InvalidRecordError, validator.validate, "orders", INVALID)

    def assert_reaped(self, process: int) -> None:
        self.assertRaises(ProcessLookupError, os.kill, process, 0)
