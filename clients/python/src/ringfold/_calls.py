"""Calls that outlast the failure of a node: retries, timeouts, and streams that resume."""

import asyncio
from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import aclosing
from time import monotonic
from typing import TypeVar

from . import _messages as pb
from ._cluster import Cluster, backoff_seconds
from ._connection import Connection
from ._errors import Origin, RingfoldError, invalid, is_transient, unavailable, with_origin
from ._outcome import final_error, may_have_run
from ._requests import encode
from ._subscription import StartingSubscriptions
from ._target import checked_timeout

CALLS_UNDER_WAY_MAX = 512
# A node that is cut off from its cluster can hold a call although the others could answer it.
FIRST_ATTEMPT_SECONDS_MAX = 3.0

_WRITES = {"Append", "Write", "Remove", "Redact", "Identify", "Report", "DefineSegment", "DeleteSegment"}
_NOT_BEGUN = "the write has waited for this client's subscription from now to begin; try again, or close it"

_Result = TypeVar("_Result")
_Responses = AsyncGenerator[bytes, None]
_Attempt = Callable[[Connection, float], Awaitable[_Result]]


class Calls:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self.starting = StartingSubscriptions()
        self._places = asyncio.Semaphore(CALLS_UNDER_WAY_MAX)
        self._seen_level = 0

    def seconds(self, timeout: float | None) -> float:
        return self._cluster.target.timeout if timeout is None else checked_timeout(timeout)

    async def require_level(self, needed: int, what: str, timeout: float | None) -> None:
        """Call it before a request with a field that a node of the previous release would ignore."""
        origin = Origin("WatchRoutes")

        async def ask(node: Connection, _: float) -> int:
            async with aclosing(node.channel.stream(origin, b"")) as updates:
                async for update in updates:
                    if (routes := pb.WatchRoutesResponse.FromString(update)).is_complete:
                        return routes.feature_level
            raise unavailable(node.address, "the node is stopping")

        if self._seen_level < needed:
            self._seen_level = await self._retry(origin, ask, None, timeout)
        if self._seen_level < needed:
            advice = "run `ringfold upgrade` once all its nodes have the new software"
            raise invalid(f"this cluster cannot {what} yet: {advice}")

    async def exchange(
        self,
        customer_id: str | None,
        call: pb.ExchangeCall,
        timeout: float | None,
        is_idempotent: bool = True,
    ) -> pb.ExchangeAnswer:
        origin = Origin(str(call.WhichOneof("request")).title().replace("_", ""))
        return await self._retry(
            origin,
            lambda node, seconds: node.exchange.call(call, seconds, origin),
            customer_id,
            timeout,
            is_idempotent,
            append_id=call.append.append_id or call.write.append_id,
        )

    async def unary(
        self,
        method: str,
        request: "pb._Message",
        customer_id: str | None,
        timeout: float | None,
        is_long_poll: bool = False,
    ) -> bytes:
        """A node holds a long poll on purpose, so a late answer is no reason to ask another node."""
        encoded = encode(request)
        origin = Origin(method)
        return await self._retry(
            origin,
            lambda node, _: node.channel.unary(origin, encoded),
            customer_id,
            timeout,
            is_long_poll=is_long_poll,
        )

    async def stream(
        self,
        method: str,
        request: "pb._Message",
        customer_id: str | None,
        timeout: float | None,
        resume_timeout: float | None,
    ) -> AsyncGenerator[bytes, None]:
        """Sends `request` again when the stream breaks: change it after each response to ask for the rest."""
        origin = Origin(method)

        async def begin(node: Connection, _: float) -> tuple[Connection, bytes | None, _Responses]:
            responses = node.channel.stream(origin, encode(request))
            return node, await anext(responses, None), responses

        while True:
            node, first, rest = await self._retry(origin, begin, customer_id, timeout)
            try:
                async with aclosing(rest):
                    if first is not None:
                        yield first
                    async for response in rest:
                        yield response
                return
            except RingfoldError as error:
                if not is_transient(error):
                    raise with_origin(error, origin) from None
                self._cluster.demote(node)
                await asyncio.sleep(max(error.retry_after, backoff_seconds(1)))
            timeout = resume_timeout

    async def _retry(
        self,
        origin: Origin,
        attempt: _Attempt[_Result],
        customer_id: str | None,
        timeout: float | None,
        is_idempotent: bool = True,
        is_long_poll: bool = False,
        append_id: bytes = b"",
    ) -> _Result:
        seconds = self.seconds(timeout)
        deadline = monotonic() + seconds
        node: Connection | None = None
        reason: RingfoldError | None = None
        doubt: RingfoldError | None = None
        is_waiting_for_answer = False
        failures = 0
        may_abandon = is_idempotent and not is_long_poll
        try:
            # A waiting write must not hold a place, because the subscription needs one.
            if origin.call in _WRITES and not await self.starting.wait(seconds):
                raise self._gave_up(RingfoldError("DEADLINE_EXCEEDED", _NOT_BEGUN, retryable=True), seconds)
            async with asyncio.timeout(deadline - monotonic()), self._places:
                while True:
                    node = await self._cluster.choose(customer_id, avoided=node)
                    origin.node, origin.request_id = node.address, None
                    is_waiting_for_answer = True
                    try:
                        if may_abandon and failures == 0 and len(self._cluster.connected) > 1:
                            return await _briefly(attempt(node, deadline - monotonic()), node)
                        return await attempt(node, deadline - monotonic())
                    except RingfoldError as error:
                        is_waiting_for_answer = False
                        doubt = error if may_have_run(error) else doubt
                        if not is_transient(error) or (doubt and not is_idempotent):
                            raise
                        reason = error
                    failures += 1
                    self._cluster.demote(node)
                    await asyncio.sleep(max(reason.retry_after, backoff_seconds(failures)))
        except TimeoutError:
            doubt = timed_out(seconds) if is_waiting_for_answer else doubt
            last = self._gave_up(reason, seconds)
        except RingfoldError as error:
            last = error
        raise with_origin(final_error(last, doubt, append_id) if origin.call in _WRITES else last, origin)

    def _gave_up(self, reason: RingfoldError | None, seconds: float) -> RingfoldError:
        if not self._cluster.connected:
            reason = self._cluster.why_unreachable()
        if reason is None:
            return timed_out(seconds)
        message = f"{reason.message} (gave up after {seconds:g} s)"
        return RingfoldError(reason.code, message, reason.details, reason.retryable, reason.retry_after)


def timed_out(seconds: float) -> RingfoldError:
    return RingfoldError("DEADLINE_EXCEEDED", f"no answer within {seconds:g} s", retryable=True)


async def _briefly(attempt: Awaitable[_Result], node: Connection) -> _Result:
    try:
        async with asyncio.timeout(FIRST_ATTEMPT_SECONDS_MAX):
            return await attempt
    except TimeoutError:
        raise unavailable(node.address, "the node is slow to answer") from None
