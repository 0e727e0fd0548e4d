"""Validates Kafka records against their contracts before a producer sends them."""

from ._results import EvctlError, InvalidRecordError, NoVerdictError, Outcome, StartupError, Violation
from ._serializer import ValidatingSerializer
from ._validator import Validator

__all__ = [
    "EvctlError",
    "InvalidRecordError",
    "NoVerdictError",
    "Outcome",
    "StartupError",
    "ValidatingSerializer",
    "Validator",
    "Violation",
]
