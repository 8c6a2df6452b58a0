"""Keeps a connection to every node of a cluster, and chooses whom to ask."""

import asyncio
import logging
import random
from copy import copy

from ._channel import Channel
from ._choice import count_votes
from ._connection import Connection
from ._contact import Contact
from ._errors import RingfoldError, invalid, is_transient, unavailable
from ._fork import check_not_forked, has_inherited_channels
from ._target import Target

BACKOFF_SECONDS_MIN = 0.025
BACKOFF_SECONDS_MAX = 1.0
_DRAIN_SECONDS = 0.025
_STEP_SECONDS = 0.05


def backoff_seconds(failures: int) -> float:
    """Half of it is random, so that clients that have failed together do not return together."""
    doubled = BACKOFF_SECONDS_MIN * (1 << min(failures - 1, 16))
    return min(doubled, BACKOFF_SECONDS_MAX) * random.uniform(0.5, 1)


class Cluster:
    def __init__(self, target: Target) -> None:
        self.target = target
        # The chosen cluster's nodes. The first one's routes count. A node whose call fails moves to the end.
        self.connected: dict[str, Connection] = {}
        # These include the nodes of other clusters.
        self._answering: dict[str, Connection] = {}
        self._contact = Contact(self.connected)
        self._refusal: RingfoldError | None = None
        self._waited_seconds = 0.0
        self._step: asyncio.TimerHandle | None = None
        self._keepers: dict[str, asyncio.Task[None]] = {}
        self._failures: dict[str, RingfoldError] = {}
        self._members: set[str] = set()
        self._cluster_id: str | None = None
        self._changed = asyncio.Event()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._is_closed = False

    async def choose(self, customer_id: str | None, avoided: Connection | None) -> Connection:
        """The customer's owner if it is connected, or else a node that forwards. Waits until there is one."""
        self._start()
        while not self.connected:
            self._raise_refusal()
            self._changed.clear()
            await self._changed.wait()
            self._check_open()
        nodes, cut_off = self.connected.values(), self._contact.cut_off
        first = next((node for node in nodes if node.address not in cut_off), None) or next(iter(nodes))
        if customer_id is None or len(self.connected) == 1:
            return first
        owner = self.connected.get(first.routes.owner_address(customer_id) or "", first)
        return first if owner is avoided or owner.address in cut_off else owner

    def demote(self, connection: Connection) -> None:
        if self.connected.get(connection.address) is connection:
            self.connected[connection.address] = self.connected.pop(connection.address)

    def why_unreachable(self) -> RingfoldError:
        seed = self.target.seeds[0]
        return self._refusal or self._failures.get(seed) or unavailable(seed, "the node does not answer")

    async def close(self) -> None:
        if has_inherited_channels():
            # The connections and their tasks belong to the parent process.
            return
        keepers = list(self._keepers.values())
        if not self._is_closed:
            self._is_closed = True
            self._changed.set()
            for keeper in keepers:
                keeper.cancel()
        await asyncio.gather(*keepers, return_exceptions=True)
        # Their tracebacks refer to channels, and a process can fork only when it has none.
        self._keepers.clear()
        self._failures.clear()
        # A thread of grpcio reports the end of cancelled calls, and logs errors if the event loop is closed
        # by then. It offers no way to wait for that.
        await asyncio.sleep(_DRAIN_SECONDS)

    def _check_open(self) -> None:
        if self._is_closed:
            raise RingfoldError("CLOSED", "the client is closed")

    def _start(self) -> None:
        self._check_open()
        check_not_forked()
        if self._loop is None:
            self._loop = asyncio.get_running_loop()
            for seed in self.target.seeds:
                self._keep(seed)
        elif self._loop is not asyncio.get_running_loop():
            raise invalid("this client belongs to another event loop; connect once in each loop")

    def _raise_refusal(self) -> None:
        """Waiting does not help when every seed has failed, and a node has refused for a lasting reason."""
        if self._refusal is not None and not is_transient(self._refusal):
            raise copy(self._refusal)
        if all(seed in self._failures for seed in self.target.seeds):
            for address, failure in self._failures.items():
                # Other addresses may be wrong from here, but a member that refuses the token speaks for all.
                is_seed = address in self.target.seeds
                # A member without accounts refuses only this machine, which its own node serves.
                refuses_token = failure.code == "UNAUTHENTICATED" and "hasNoAccounts" not in failure.details
                if (is_seed and not is_transient(failure)) or refuses_token:
                    raise copy(failure)

    def _keep(self, address: str) -> None:
        if address not in self._keepers and not self._is_closed:
            self._keepers[address] = asyncio.create_task(self._stay_connected(address))

    async def _stay_connected(self, address: str) -> None:
        is_seed = address in self.target.seeds
        failures = 0
        # From here, an address that a node has named may lead to another cluster, which then refuses.
        names_cluster = not is_seed
        while is_seed or address in self._members:
            channel = Channel(address, self.target, (self._cluster_id or "") if names_cluster else "")
            try:
                failure = await Connection(channel).run(self._on_routes)
                # An empty store refuses this machine only until its restore. To tell it from the client's own
                # cluster, the next attempt names that one.
                may_be_empty = bool(self._cluster_id) and "hasNoAccounts" in failure.details
                if names_cluster or not may_be_empty:
                    self._failures[address] = failure
                names_cluster = not is_seed or (may_be_empty and not names_cluster)
            finally:
                failures = 1 if self._answering.pop(address, None) else failures + 1
                self.connected.pop(address, None)
                self._choose_cluster()
                self._changed.set()
                await channel.close()
            # A connection that fails while `close` cancels this task reports its failure instead.
            if self._is_closed:
                return
            await asyncio.sleep(backoff_seconds(failures))
        del self._keepers[address]
        self._contact.cut_off.discard(address)
        self._failures.pop(address, None)

    def _on_routes(self, connection: Connection) -> None:
        self._answering[connection.address] = connection
        self._failures.pop(connection.address, None)
        self._choose_cluster()
        if connection.address in self.connected:
            self._contact.compare(connection)

    def _choose_cluster(self) -> None:
        """Only the chosen cluster's nodes get calls, so none reaches another cluster before the choice."""
        seeds, known_id = self.target.seeds, self._cluster_id
        answers = {
            address: node.routes
            for address, node in self._answering.items()
            # A discovered address may lead anywhere from here, so it can vote only for the known cluster.
            if address in seeds or node.routes.cluster_id == known_id
        }
        if not answers or self._is_closed:
            self._refusal, self._waited_seconds = None, 0
            return
        # Before the client leaves its cluster, failed addresses get time to answer again.
        failed = set(self._failures) if known_id is None else set()
        silent = {*seeds, *self._members} - set(self._answering) - failed
        outcome, wait_seconds = count_votes(answers, silent, known_id or "")
        if silent and outcome != known_id and self._waited_seconds < wait_seconds:
            self._step = self._step or asyncio.get_running_loop().call_later(_STEP_SECONDS, self._count_step)
            return
        if isinstance(outcome, RingfoldError):
            if known_id and self._refusal is None:
                # A subscription retries for ever, so only the log can tell why it waits.
                logging.getLogger("ringfold").warning(outcome.message)
            self._refusal = outcome
        else:
            self._use(outcome or known_id or "")
        self._changed.set()

    def _count_step(self) -> None:
        # Counting steps instead of reading the clock keeps a blocked event loop from using up the wait.
        self._step = None
        self._waited_seconds += _STEP_SECONDS
        self._choose_cluster()

    def _use(self, cluster_id: str) -> None:
        self._cluster_id, self._refusal, self._waited_seconds = cluster_id, None, 0
        for address, node in self._answering.items():
            if node.routes.cluster_id in (cluster_id, ""):
                self.connected[address] = node
            elif self.connected.pop(address, None):
                node.end("the node belongs to another cluster")
        if self.target.discover:
            self._members = {
                address for node in self.connected.values() for address in node.routes.addresses.values()
            }
            for address in self._members:
                self._keep(address)
