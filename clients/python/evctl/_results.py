"""The errors and outcomes that a caller sees."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal, NamedTuple

Result = Literal["valid", "refused", "observed", "unchecked", "skipped"]


class Violation(NamedTuple):
    """One broken rule. `field` is a JSON pointer, which is empty for the whole record."""

    rule: str
    field: str
    message: str


class EvctlError(Exception):
    """The base of this package's errors."""


class StartupError(EvctlError):
    """The validator could not start."""


class NoVerdictError(EvctlError):
    """The record could not be checked. It may be valid, so a later attempt can succeed."""


class InvalidRecordError(EvctlError):
    """The record breaks its contract. `rule` and `field` are those of the first violation."""

    def __init__(self, violations: Sequence[Violation], topic: str = "") -> None:
        super().__init__(violations, topic)  # pickle calls the class with these arguments
        self.violations = tuple(violations)
        self.topic = topic
        self.rule = violations[0].rule
        self.field = violations[0].field

    def __str__(self) -> str:
        record = f"invalid record for topic {self.topic}" if self.topic else "invalid record"
        causes = (f"{field}{': ' if field else ''}{message} [{rule}]" for rule, field, message in self.violations)
        return f"{record}: {'; '.join(causes)}"


class Outcome(NamedTuple):
    """What became of one record. `warnings` holds the rules that a valid record was warned by.

    An "unchecked" record without an error needs no verdict: it is a dead letter, or its topic is unchecked.
    """

    topic: str
    result: Result
    error: InvalidRecordError | NoVerdictError | None = None
    warnings: tuple[str, ...] = ()
