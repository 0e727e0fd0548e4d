"""Verdicts, modes and envelopes."""

from __future__ import annotations

import json
import os
import pickle
import signal
import tempfile
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

from shop import FIELDS, INVALID, VALID, Case, bundle, child_of, hang

import evctl
from evctl import _binary, _frames


class Enforcing(Case):
    def test_error_has_rule_and_field_and_pickles(self) -> None:
        with self.assertRaises(evctl.InvalidRecordError) as caught:
            self.open().validate("orders", INVALID)
        error = pickle.loads(pickle.dumps(caught.exception))
        self.assertEqual((error.topic, error.rule, error.field), ("orders", "envelope/payload-valid", "/amount_minor"))
        self.assertEqual(str(error), str(caught.exception))

    def test_forms_of_a_record(self) -> None:
        validator = self.open()
        for value in VALID.decode(), bytearray(VALID), memoryview(VALID), None:
            validator.validate("orders", value, "k", {"a": "é", "b": None})
        self.assertRaisesRegex(TypeError, "serialize it first", validator.validate, "orders", 7)
        self.assertRaises(evctl.InvalidRecordError, validator.validate, "orders", bytes(20 << 20))
        self.assert_works(validator)

    def test_omitted_key_is_not_checked(self) -> None:
        validator = self.open()
        event = validator.envelope(**FIELDS)
        validator.validate("events", event)
        validator.validate("events", event, "o_1")
        for key in None, "o_2":
            self.assertRaisesRegex(evctl.InvalidRecordError, "record-key", validator.validate, "events", event, key)

    def test_topics(self) -> None:
        self.open(topics={"paid": "order.paid"}).validate("paid", VALID)

    def test_several_subjects_without_a_real_registry(self) -> None:
        for registry in "", "mock://tests":
            validator = self.open(registry=registry, topics={"orders": ["order.paid", "order.lost"]})
            validator.validate("orders", '{"reason": "late"}')
            self.assert_works(validator)

    def test_unchecked_topics_pass_and_are_counted(self) -> None:
        validator = self.open(unchecked=["*"], require_all=True)
        validator.validate("audit", "text")
        validator.validate("cache", None)
        self.assert_works(validator)
        self.assertEqual(validator.counts, {"valid": 1, "refused": 1, "observed": 0, "unchecked": 2, "skipped": 0})

    def test_callback_sees_each_result_and_cannot_raise(self) -> None:
        results = []

        def fail(outcome: evctl.Outcome) -> None:
            results.append(outcome.result)
            raise KeyError

        validator = self.open(on_result=fail)
        with self.assertLogs("evctl"):
            self.assert_works(validator)
            validator.close()
            self.assertRaisesRegex(evctl.NoVerdictError, "closed", validator.validate, "orders", VALID)
        self.assertEqual(results, ["valid", "refused", "unchecked"])

    def test_answers(self) -> None:
        warning = _frames.request("warning", "rule", "", [("", "")])[4:]
        self.assertEqual(_frames.outcome("t", warning, "refused"), ("t", "valid", None, ("rule",)))
        for answer in b"\0\0\0\3new", b"\0\0\0\7invalid", b"\0\0\0\5error", b"\xff":
            self.assertEqual(_frames.outcome("t", answer, "refused").result, "unchecked")


class Observing(Case):
    def test_checks_copies_and_never_raises(self) -> None:
        validator = self.open(mode="observe")
        unserialized: Any = {}
        with self.assertLogs("evctl") as log:
            for _ in range(2500):
                value = bytearray(INVALID)
                validator.validate("orders", value)
                value[:] = VALID
                validator.validate("orders", value)
            validator.validate("orders", unserialized)
            validator.close()
        self.assertEqual(validator.counts, {"valid": 2500, "refused": 0, "observed": 2500, "unchecked": 1, "skipped": 0})
        self.assertLess(len(log.output), 10)

    def test_log_has_no_values_and_no_unchecked_topics(self) -> None:
        def reraise(outcome: evctl.Outcome) -> None:
            if outcome.error:
                raise outcome.error

        for callback in None, reraise:
            with self.assertLogs("evctl") as log, self.open(mode="observe", unchecked=["*"], on_result=callback) as validator:
                validator.validate("audit", "text")
                validator.validate("orders", '{"order_id": "o_1", "amount_minor": -77}')
            (line,) = log.output
            self.assertIn("'/amount_minor' [envelope/payload-valid]", line)
            self.assertNotIn("77", line)

    def test_full_queue_skips(self) -> None:
        validator = self.open(mode="observe", queue_size=3, on_result=lambda _: None)
        hang(validator)
        for value in [bytes(33 << 20)] + [VALID] * 10:
            validator.validate("orders", value)
        os.kill(child_of(validator), signal.SIGCONT)
        validator.close()
        self.assertEqual((validator.counts["valid"], validator.counts["skipped"]), (3, 8))

    def test_registry_does_not_fail_creation(self) -> None:
        validator = self.open(bundle=None, registry="http://127.0.0.1:1", mode="observe", binary="missing", on_result=lambda _: None)
        validator.validate("", validator.envelope(**FIELDS, writer_epoch=1, origin_region="eu-west-1"))
        validator.close()
        self.assertEqual(validator.counts["unchecked"], 1)


class Starting(Case):
    def test_bad_bundle_is_named(self) -> None:
        for mode in "enforce", "observe":
            for name in "missing.zip", "evctl.yaml":
                self.assertRaisesRegex(evctl.StartupError, name, self.open, bundle=bundle().with_name(name), mode=mode)

    def test_misspelt_subject_fails_with_require_all(self) -> None:
        topics = {"paid": "order.piad"}
        self.assert_works(self.open(topics=topics))
        for mode in "enforce", "observe":
            self.assertRaisesRegex(evctl.StartupError, "order.piad", self.open, topics=topics, require_all=True, mode=mode)

    def test_bad_options(self) -> None:
        self.assertRaisesRegex(evctl.StartupError, "cannot run", self.open, binary="sh")
        self.assertRaisesRegex(TypeError, "list of topics", self.open, unchecked="audit.*")
        cases: list[dict[str, Any]] = [{"bundle": None}, {"mode": "off"}, {"timeout": 0}, {"queue_size": 0}]
        for options in cases:
            self.assertRaises(ValueError, self.open, **options)

    def test_binary_of_each_kind_of_installation(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            site = Path(folder, "lib", "site")
            (site / "evctl-1.dist-info").mkdir(parents=True)
            (site / "evctl-1.dist-info" / "RECORD").write_text("../../bin/evctl,,\n")
            self.assertRaisesRegex(evctl.StartupError, "EVCTL_BINARY", _binary._installed, site)
            for binary in Path(folder, "bin", "evctl"), site / "bin" / "evctl":
                binary.parent.mkdir()
                binary.touch()
                self.assertTrue(_binary._installed(site).samefile(binary))


class Envelopes(Case):
    def test_both_versions_are_valid(self) -> None:
        validator = self.open()
        first = validator.envelope(**FIELDS)
        second = validator.envelope(**FIELDS, writer_epoch=1, origin_region="eu-west-1")
        validator.validate(None, first)
        validator.validate(None, second)
        self.assertEqual(json.loads(first).keys() - FIELDS.keys(), {"event_id", "occurred_at"})
        self.assertEqual(json.loads(second)["schema_ref"], "shop/order.paid@1")

    def test_given_fields(self) -> None:
        build = self.open().envelope
        noon = datetime(2026, 1, 2, 12, tzinfo=timezone(timedelta(hours=2)))
        event = json.loads(build(**{**FIELDS, "payload": b"\n"}, occurred_at=noon, event_id="id"))
        self.assertEqual((event["event_id"], event["occurred_at"], event["payload"]), ("id", "2026-01-02T10:00:00.000Z", "Cg=="))
        self.assertRaisesRegex(ValueError, "time zone", build, **FIELDS, occurred_at=noon.replace(tzinfo=None))
