"""gRPC calls to one node, with encoded messages. All failures become RingfoldError."""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Iterator
from contextlib import contextmanager, suppress
from uuid import uuid4

import grpc

from ._errors import Origin, from_status, unavailable
from ._fork import track
from ._target import Target

ANSWER_BYTES_MAX = 16 * 1024 * 1024

_SERVICE = "/ringfold.v1.CustomerStore/"
_OPTIONS = (
    ("grpc.max_receive_message_length", ANSWER_BYTES_MAX),
    # A new channel has to make a new connection, not share the one that has just failed.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.enable_retries", 0),
    ("grpc.enable_http_proxy", 0),
    ("grpc.service_config_disable_resolution", 1),
)


class Channel:
    def __init__(self, address: str, target: Target, cluster_id: str) -> None:
        self.address = address
        self._calls: set[grpc.aio.Call] = set()
        self._authorization = [("authorization", f"Bearer {target.token}")] if target.token else []
        # Calls name this cluster, and nodes of other clusters refuse them.
        self.cluster_id = cluster_id
        if tls := target.tls:
            credentials = grpc.ssl_channel_credentials(
                tls.certificate_authorities, tls.private_key, tls.certificate
            )
            self._channel = grpc.aio.secure_channel(f"dns:///{address}", credentials, _OPTIONS)
        else:
            self._channel = grpc.aio.insecure_channel(f"dns:///{address}", _OPTIONS)
        track(self._channel)

    async def unary(self, origin: Origin, request: bytes) -> bytes:
        call = self._channel.unary_unary(_SERVICE + origin.call)(request, metadata=self._headers(origin))
        with self._running(call):
            response: bytes = await call
            return response

    async def stream(self, origin: Origin, request: bytes) -> AsyncGenerator[bytes, None]:
        call = self._channel.unary_stream(_SERVICE + origin.call)(request, metadata=self._headers(origin))
        with self._running(call):
            while (response := await call.read()) is not grpc.aio.EOF:
                yield response

    async def duplex(self, origin: Origin, requests: AsyncIterator[bytes]) -> AsyncGenerator[bytes, None]:
        call = self._channel.stream_stream(_SERVICE + origin.call)(metadata=self._headers(origin))
        # Given the iterator, grpcio would leave its own task behind when the node ends the call.
        sending = asyncio.create_task(_send(call, requests))
        try:
            with self._running(call):
                while (response := await call.read()) is not grpc.aio.EOF:
                    yield response
        finally:
            sending.cancel()

    async def close(self) -> None:
        """Calls under way fail with UNAVAILABLE."""
        for call in self._calls:
            call.cancel()
        await self._channel.close()

    def _headers(self, origin: Origin) -> tuple[tuple[str, str], ...]:
        """Gives the request an id, unless it has one."""
        origin.request_id = origin.request_id or str(uuid4())
        cluster = [("ringfold-cluster-id", self.cluster_id)] if self.cluster_id else []
        return (*self._authorization, *cluster, ("x-request-id", origin.request_id))

    @contextmanager
    def _running(self, call: grpc.aio.Call) -> Iterator[None]:
        self._calls.add(call)
        try:
            yield
        except grpc.aio.AioRpcError as failure:
            raise from_status(failure, self.address) from None
        except asyncio.CancelledError:
            # grpcio raises this for a cancelled call too, although nobody has cancelled the task.
            task = asyncio.current_task()
            if task is not None and task.cancelling():
                raise
            raise unavailable(self.address, "the connection was closed") from None
        finally:
            self._calls.discard(call)
            call.cancel()


async def _send(call: grpc.aio.StreamStreamCall, requests: AsyncIterator[bytes]) -> None:
    # The reading side reports why the call has ended.
    with suppress(grpc.aio.AioRpcError, grpc.aio.BaseError, asyncio.InvalidStateError):
        async for request in requests:
            await call.write(request)
