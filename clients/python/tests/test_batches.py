"""Many records in one call."""

from __future__ import annotations

import os
import shlex
import signal
from collections import Counter
from typing import Any

from shop import FIELDS, INVALID, VALID, Case, bundle, child_of, hang

import evctl
from evctl import _frames


def results(outcomes: list[evctl.Outcome]) -> list[str]:
    return [outcome.result for outcome in outcomes]


class Batches(Case):
    def test_outcomes_are_in_order_and_reported(self) -> None:
        seen: list[evctl.Outcome] = []
        for validator in self.open(), self.open(on_result=seen.append):
            self.assertEqual(validator.validate_many("orders", []), [])
            outcomes = validator.validate_many("orders", [VALID, None, INVALID, VALID.decode()])
            self.assertEqual(results(outcomes), ["valid", "valid", "refused", "valid"])
            self.assertIn("/amount_minor", str(outcomes[2].error))
            self.assertEqual(+Counter(validator.counts), {"valid": 3, "refused": 1})
        self.assertEqual(seen, outcomes)

    def test_frames_equal_those_of_single_records(self) -> None:
        values: list[_frames.Data] = [VALID, b"", "é", None, bytearray(VALID), memoryview(VALID)]
        headers: list[_frames.Headers] = [None, {}, {"a": "é"}, [("a", None), ("a", b"1")], [], None]
        singles = [_frames.request("é", *record) for record in zip(values, values[::-1], headers)]
        self.assertEqual(_frames.requests("é", values, values[::-1], headers), singles)
        singles = [_frames.request("é", value, key, None) for value, key in zip(values, values[1:] + values[:1])]
        self.assertEqual(_frames.requests("é", values, values[1:] + values[:1], None), singles)

    def test_omitted_keys_are_not_checked(self) -> None:
        validator = self.open()
        events = [validator.envelope(**FIELDS)] * 3
        self.assertEqual(results(validator.validate_many("events", events)), ["valid"] * 3)
        self.assertEqual(results(validator.validate_many("events", events, ["o_2", b"o_1", None])), ["refused", "valid", "refused"])

    def test_each_record_needs_an_entry(self) -> None:
        validator = self.open()
        calls: list[Any] = [(VALID,), ([VALID], []), ([VALID], "k"), ([VALID], None, {"a": "b"}), ([VALID], None, [None, None])]
        for arguments in calls:
            self.assertRaisesRegex(ValueError, "one entry for each", validator.validate_many, "orders", *arguments)

    def test_requests_and_answers_may_exceed_the_pipes(self) -> None:
        outcomes = self.open().validate_many("orders", [INVALID + b" " * 1000, INVALID, VALID] * 3000)
        self.assertEqual(results(outcomes), ["refused", "refused", "valid"] * 3000)

    def test_child_ends_within_a_batch(self) -> None:
        # Each child gets two records. The second script removes itself, so that no other child can start.
        size = sum(map(len, _frames.requests("orders", [VALID, INVALID], None, None)))
        script = bundle().with_name("short-lived")
        for first, rest in ("", ["valid", "refused"]), ('rm "$0"', ["unchecked", "unchecked"]):
            script.write_text(f'#!/bin/sh\n{first}\nhead -c {size} | {shlex.quote(os.environ["EVCTL_BINARY"])} "$@"\n')
            script.chmod(0o700)
            validator = self.open(binary=script)
            outcomes = validator.validate_many("orders", [VALID, INVALID] * 3)
            self.assertEqual(results(outcomes), ["valid", "refused", *rest, *rest])
            self.assertEqual(validator.counts["valid"], [outcome.error for outcome in outcomes].count(None))
            validator.close()

    def test_hung_child_gives_no_verdict(self) -> None:
        validator = self.open(timeout=0.2)
        hang(validator)
        outcomes = validator.validate_many("orders", [VALID] * 5000)
        self.assertEqual(Counter(type(outcome.error) for outcome in outcomes), {evctl.NoVerdictError: 5000})
        self.assertEqual(+Counter(validator.counts), {"unchecked": 5000})

    def test_observing_neither_waits_nor_refuses(self) -> None:
        validator = self.open(mode="observe")
        hang(validator)
        self.assertEqual(validator.validate_many("orders", [VALID, INVALID]), [evctl.Outcome("orders", "unchecked")] * 2)
        os.kill(child_of(validator), signal.SIGCONT)
        validator.close()
        self.assertEqual(+Counter(validator.counts), {"valid": 1, "observed": 1})
