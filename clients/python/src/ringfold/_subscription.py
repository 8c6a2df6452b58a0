"""A subscription from now begins when the leaders answer, so a write could arrive first and be missed.

The client's writes therefore wait until each such subscription has its first batch, has failed or is closed.
"""

import asyncio
from collections.abc import AsyncGenerator
from typing import Any
from weakref import WeakSet

from ._types import Batch


class StartingSubscriptions:
    """One client's subscriptions from now that have not begun. One that the program has dropped leaves."""

    def __init__(self) -> None:
        self._subscriptions: WeakSet[_FromNow] = WeakSet()

    def add(self, batches: AsyncGenerator[Batch, None]) -> AsyncGenerator[Batch, None]:
        return _FromNow(batches, self._subscriptions)

    async def wait(self, seconds: float) -> bool:
        """Begins the subscriptions so far. Returns whether all have begun or ended in time."""
        if not self._subscriptions:
            return True
        _, pending = await asyncio.wait([one.begin() for one in self._subscriptions], timeout=seconds)
        return not pending


class _FromNow(AsyncGenerator[Batch, None]):
    """Fetches the first batch in a task, so that a write can begin the subscription before its iteration."""

    def __init__(self, batches: AsyncGenerator[Batch, None], starting: WeakSet["_FromNow"]) -> None:
        self._batches = batches
        self._starting = starting
        self._first: asyncio.Future[Batch] | None = None
        self._is_first_taken = False
        starting.add(self)

    def begin(self) -> asyncio.Future[Batch]:
        if self._first is None:
            self._first = asyncio.create_task(self._fetch_first())
            self._first.add_done_callback(self._on_first)
        return self._first

    async def asend(self, value: None) -> Batch:
        if self._is_first_taken:
            return await self._batches.asend(value)
        self._is_first_taken = True
        return await self.begin()

    async def athrow(self, *thrown: Any) -> Batch:
        await self._drop_first()
        return await self._batches.athrow(*thrown)

    async def aclose(self) -> None:
        await self._drop_first()
        await self._batches.aclose()

    async def _fetch_first(self) -> Batch:
        return await anext(self._batches)

    def _on_first(self, first: asyncio.Future[Batch]) -> None:
        self._starting.discard(self)
        if not first.cancelled():
            # The iteration raises the failure. Without an iteration, asyncio would log it.
            first.exception()

    async def _drop_first(self) -> None:
        if self._is_first_taken:
            return
        self._is_first_taken = True
        self._starting.discard(self)
        if self._first is not None and self._first.cancel():
            await asyncio.wait([self._first])
