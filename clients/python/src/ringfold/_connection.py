"""One connection to a node, until it fails. Routes arrive every second, so they also show that it lives."""

import asyncio
from collections.abc import Callable

from . import _messages as pb
from ._channel import Channel
from ._errors import Origin, RingfoldError, unavailable
from ._exchange import Exchange
from ._routes import Routes

SILENCE_SECONDS_MAX = 3.0
CONNECT_SECONDS_MAX = 10.0
# Nodes below this level would ignore the fields that they do not know, and report success.
FEATURE_LEVEL_MIN = 12
_TOO_OLD = (
    f"the cluster is below feature level {FEATURE_LEVEL_MIN}, which this version of Ringfold needs. "
    "Use the client of the cluster's version. To upgrade, make a backup with that version's command, "
    "stop all nodes, and start them with this version"
)
_TICK_SECONDS = 0.25


class Connection:
    def __init__(self, channel: Channel) -> None:
        self.channel = channel
        self.address = channel.address
        self.exchange = Exchange(channel)
        self.routes = Routes()
        self._patience_seconds = CONNECT_SECONDS_MAX
        self._ending: asyncio.Future[str] = asyncio.get_running_loop().create_future()

    def end(self, reason: str) -> None:
        """Fails the connection, so that its calls move to other nodes."""
        if not self._ending.done():
            self._ending.set_result(reason)

    async def run(self, on_routes: Callable[["Connection"], None]) -> RingfoldError:
        """Returns why the connection has failed. Its calls have failed for the same reason by then."""
        jobs = (self._watch_routes(on_routes), self.exchange.run(), self._watch_silence(), self._await_end())
        tasks = [asyncio.create_task(job) for job in jobs]
        failure = unavailable(self.address, "the connection was closed")
        try:
            await asyncio.gather(*tasks)
        except RingfoldError as error:
            failure = error
        except Exception as error:
            failure = unavailable(self.address, f"its answer cannot be read: {error!r}")
        finally:
            for task in tasks:
                task.cancel()
            self.exchange.fail(failure)
        return failure

    async def _watch_routes(self, on_routes: Callable[["Connection"], None]) -> None:
        request = pb.WatchRoutesRequest(sends_cluster_id=True).SerializeToString()
        async for update in self.channel.stream(Origin("WatchRoutes"), request):
            self._patience_seconds = SILENCE_SECONDS_MAX
            routes = pb.WatchRoutesResponse.FromString(update)
            if routes.is_complete and routes.feature_level < FEATURE_LEVEL_MIN:
                raise RingfoldError("INVALID_CONFIGURATION", _TOO_OLD)
            self.routes.apply(routes)
            # gRPC reconnects by itself, and another cluster may have the address by then.
            self.channel.cluster_id = self.routes.cluster_id
            on_routes(self)
        raise unavailable(self.address, "the node is stopping")

    async def _await_end(self) -> None:
        raise unavailable(self.address, await self._ending)

    async def _watch_silence(self) -> None:
        # Counting ticks instead of reading the clock keeps a blocked event loop from blaming the node.
        while self._patience_seconds > 0:
            await asyncio.sleep(_TICK_SECONDS)
            self._patience_seconds -= _TICK_SECONDS
        raise unavailable(self.address, "the node does not answer")
