"""Many calls on one stream: all calls of a turn of the event loop travel in one message."""

import asyncio
from collections.abc import AsyncIterator
from copy import copy
from uuid import uuid4

from . import _messages as pb
from ._channel import Channel
from ._errors import Origin, RingfoldError, from_detail, unavailable
from ._outcome import may_have_run
from ._requests import encode

FRAME_BYTES_MAX = 1024 * 1024
_ID_MAX = 2**32 - 1
_DEADLINE_MS_MAX = 2**31 - 1


class Exchange:
    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self._stream = Origin("Exchange", channel.address, str(uuid4()))
        self._last_id = 0
        self._waiting: dict[int, asyncio.Future[pb.ExchangeAnswer | RingfoldError]] = {}
        self._unsent: dict[int, bytes] = {}
        self._cancelled: list[int] = []
        self._has_work = asyncio.Event()

    async def call(self, call: pb.ExchangeCall, timeout: float, origin: Origin) -> pb.ExchangeAnswer:
        call.id = call_id = self._last_id = self._last_id % _ID_MAX + 1
        origin.request_id = f"{self._stream.request_id}.{call_id}"
        call.deadline_ms = int(min(max(timeout * 1000, 1), _DEADLINE_MS_MAX))
        # Outdated routes then cost a hop, not a retry.
        call.pass_on = True
        self._unsent[call_id] = encode(pb.ExchangeRequest(calls=[call]))
        self._waiting[call_id] = asyncio.get_running_loop().create_future()
        self._has_work.set()
        try:
            answer = await self._waiting[call_id]
        except asyncio.CancelledError:
            if self._unsent.pop(call_id, None) is None:
                self._cancelled.append(call_id)
                self._has_work.set()
            raise
        finally:
            del self._waiting[call_id]
        if isinstance(answer, RingfoldError):
            raise copy(answer)
        if answer.HasField("error"):
            raise from_detail(answer.error)
        return answer

    async def run(self) -> None:
        """Sends calls and delivers answers until the stream fails."""
        async for frame in self._channel.duplex(self._stream, self._frames()):
            for answer in pb.ExchangeResponse.FromString(frame).answers:
                self._settle(answer.id, answer)
        raise unavailable(self._channel.address, "the node is stopping")

    def fail(self, error: RingfoldError) -> None:
        # A refusal of the connection, as for a revoked token, says nothing about the calls that were sent.
        lost = error if may_have_run(error) else unavailable(self._channel.address, error.message)
        for call_id in self._waiting:
            self._settle(call_id, error if call_id in self._unsent else lost)

    def _settle(self, call_id: int, outcome: pb.ExchangeAnswer | RingfoldError) -> None:
        future = self._waiting.get(call_id)
        if future is not None and not future.done():
            future.set_result(outcome)

    async def _frames(self) -> AsyncIterator[bytes]:
        while True:
            await self._has_work.wait()
            # Protobuf reads messages that follow each other as one, with their lists joined.
            frame = bytearray(pb.ExchangeRequest(cancelled=self._cancelled).SerializeToString())
            self._cancelled.clear()
            for call_id in list(self._unsent):
                if frame and len(frame) + len(self._unsent[call_id]) > FRAME_BYTES_MAX:
                    break
                frame += self._unsent.pop(call_id)
            if not self._unsent:
                self._has_work.clear()
            if frame:
                yield bytes(frame)
