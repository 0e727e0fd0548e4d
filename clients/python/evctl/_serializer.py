"""The wrapper for the serializers of confluent-kafka, which it does not import."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any, Generic, TypeVar, cast, overload

from ._frames import Data, Key
from ._validator import Validator

Serialized = TypeVar("Serialized")


class ValidatingSerializer(Generic[Serialized]):
    """Validates what `serializer` returns. Without a serializer, values must be bytes, str or None.

    As a `key.serializer`, it validates nothing, and passes the key on to the value's wrapper.
    If `serializer` is asynchronous, the result must be awaited.
    """

    @overload
    def __init__(self: ValidatingSerializer[Any], validator: Validator, serializer: None = None) -> None: ...

    @overload
    def __init__(self, validator: Validator, serializer: Callable[[Any, Any], Serialized]) -> None: ...

    def __init__(self, validator: Validator, serializer: Callable[[Any, Any], Serialized] | None = None) -> None:
        self._validator = validator
        self._serializer = serializer

    def __call__(self, obj: Any, ctx: Any = None) -> Serialized:
        # A producer gives one SerializationContext first to the key's serializer and then to the value's.
        key = getattr(ctx, "__dict__", {}).pop("_evctl_key", Key.UNKNOWN)
        data: Any = obj if self._serializer is None else self._serializer(obj, ctx)
        if hasattr(data, "__await__"):
            return cast(Serialized, self._check_later(data, key, ctx))
        self._check(data, key, ctx)
        return cast(Serialized, data)

    def _check(self, data: Data, key: Data | Key, ctx: Any) -> None:
        if ctx is None:
            self._validator.validate("", data)
        elif ctx.field == "key":
            ctx._evctl_key = data
        else:
            self._validator.validate(ctx.topic, data, key, getattr(ctx, "headers", None))

    async def _check_later(self, pending: Awaitable[Data], key: Data | Key, ctx: Any) -> Data:
        import asyncio  # slow to import, and needed only here

        data = await pending
        if self._validator._observing:
            self._check(data, key, ctx)
        else:
            await asyncio.to_thread(self._check, data, key, ctx)  # a child that hangs must not stop the event loop
        return data

    def __getattr__(self, name: str) -> Any:
        """A producer looks for optional methods of its serializers, such as set_cluster_id_resolver."""
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._serializer, name)
