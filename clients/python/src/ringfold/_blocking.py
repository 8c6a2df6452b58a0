"""The blocking client. Each call takes its arguments, types and docstring from the asyncio client."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Generator
from functools import wraps
from typing import Concatenate, Generic, ParamSpec, Self, TypeVar

from ._bridge import Bridge, Inbox, in_caller
from ._client import Client, Decision, connect
from ._segments import Segments
from ._target import Tls
from ._types import AppendResult, Decode, State
from ._values import Values

# One change of threads for each item would cost more than the item.
READ_AHEAD_ITEMS_MAX = 100

_Inner = TypeVar("_Inner")
_Arguments = ParamSpec("_Arguments")
_Result = TypeVar("_Result")


def connect_blocking(
    url: str,
    *,
    token: str | None = None,
    tls: Tls | None = None,
    timeout: float | None = None,
    discover: bool | None = None,
) -> "BlockingClient":
    """Returns a client for programs without asyncio, at once. The arguments are those of `connect`."""
    return BlockingClient(connect(url, token=token, tls=tls, timeout=timeout, discover=discover))


class _Blocking(Generic[_Inner]):
    def __init__(self, inner: _Inner, bridge: Bridge) -> None:
        self._inner = inner
        self._bridge = bridge


def _call(
    method: Callable[Concatenate[_Inner, _Arguments], Awaitable[_Result]],
) -> Callable[Concatenate[_Blocking[_Inner], _Arguments], _Result]:
    @wraps(method)
    def call(self: _Blocking[_Inner], /, *args: _Arguments.args, **kwargs: _Arguments.kwargs) -> _Result:
        return self._bridge.run(lambda: method(self._inner, *args, **kwargs))

    return call


def _iteration(
    method: Callable[Concatenate[_Inner, _Arguments], AsyncGenerator[_Result, None]],
    step: int = READ_AHEAD_ITEMS_MAX,
) -> Callable[Concatenate[_Blocking[_Inner], _Arguments], Generator[_Result, None, None]]:
    @wraps(method)
    def call(
        self: _Blocking[_Inner], /, *args: _Arguments.args, **kwargs: _Arguments.kwargs
    ) -> Generator[_Result, None, None]:
        async def create() -> AsyncGenerator[_Result, None]:
            return method(self._inner, *args, **kwargs)

        return self._bridge.iterate(self._bridge.run(create), step)

    return call


class BlockingValues(_Blocking[Values]):
    """Named JSON values of customers, such as a cart or a flag: `client.values`."""

    put = _call(Values.put)
    delete = _call(Values.delete)
    get = _call(Values.get)
    all = _call(Values.all)


class BlockingSegments(_Blocking[Segments]):
    """Named conditions on persons: `client.segments`."""

    define = _call(Segments.define)
    preview = _call(Segments.preview)
    get = _call(Segments.get)
    all = _call(Segments.all)
    delete = _call(Segments.delete)
    members = _iteration(Segments.members)
    of = _call(Segments.of)
    why = _call(Segments.why)


class BlockingClient(_Blocking[Client]):
    """A client of a cluster, made by `connect_blocking`. All threads can share it.

    It connects with its first call. Until then, the process may fork.
    """

    def __init__(self, client: Client) -> None:
        super().__init__(client, Bridge(client))
        self.values = BlockingValues(client.values, self._bridge)
        self.segments = BlockingSegments(client.segments, self._bridge)

    def __repr__(self) -> str:
        return repr(self._inner).replace("Client", "BlockingClient", 1)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the connections. Calls under way fail with CLOSED."""
        self._bridge.close()

    append = _call(Client.append)
    get = _call(Client.get)
    identify = _call(Client.identify)
    person = _call(Client.person)
    report = _call(Client.report)
    orders = _call(Client.orders)
    write = _call(Client.write)
    remove = _call(Client.remove)
    redact = _call(Client.redact)
    await_erasure = _call(Client.await_erasure)
    explain = _call(Client.explain)
    read = _iteration(Client.read)
    find = _iteration(Client.find)
    customers = _iteration(Client.customers)
    index_totals = _iteration(Client.index_totals)
    totals = _iteration(Client.totals)
    subscribe = _iteration(Client.subscribe, step=1)

    def update(
        self,
        customer_id: str,
        decide: Callable[[State | None], Decision],
        *,
        aggregate: str = "customer",
        decode: Decode[State] | None = None,
        retries: float = 10,
        timeout: float | None = None,
    ) -> AppendResult | None:
        """Appends what `decide` returns for the current state, as `Client.update` does.

        `decide` runs in the calling thread, and may call the client.
        """
        inbox = Inbox()
        ask = in_caller(decide, inbox)
        return self._bridge.run(
            lambda: self._inner.update(
                customer_id, ask, aggregate=aggregate, decode=decode, retries=retries, timeout=timeout
            ),
            inbox,
        )
