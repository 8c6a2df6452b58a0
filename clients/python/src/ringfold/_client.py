"""The calls that programs make."""

import asyncio
import json
import math
from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from contextlib import aclosing
from datetime import date, datetime
from typing import Any, Literal, Self, TypeVar
from uuid import UUID
from weakref import WeakValueDictionary

from . import _erasure as erasure
from . import _messages as pb
from . import _people as people
from . import _reports as reports
from . import _requests as requests
from . import _results as results
from ._calls import Calls, timed_out
from ._cluster import Cluster, backoff_seconds
from ._erasure import ErasureReceipt, RedactResult
from ._errors import ConflictError, RingfoldError, invalid
from ._orders import Order
from ._paths import path_steps
from ._people import Identified, Include, Person
from ._reports import Reported, ReportResult
from ._segments import Segments
from ._target import Target, Tls, parse_target
from ._types import (
    Append,
    AppendResult,
    Batch,
    Consistency,
    Decode,
    DeleteValue,
    Event,
    Expected,
    Explanation,
    Found,
    IndexTotal,
    Key,
    KeyRange,
    Lookup,
    PutValue,
    RecordedEvent,
    RemoveResult,
    State,
    WriteResult,
)
from ._values import Values

PAGE_ITEMS_MAX = 1000

_Item = TypeVar("_Item")
Decision = Event | Sequence[Event] | None
_Decide = Callable[[State | None], Decision | Awaitable[Decision]]


def connect(
    url: str,
    *,
    token: str | None = None,
    tls: Tls | None = None,
    timeout: float | None = None,
    discover: bool | None = None,
) -> "Client":
    """Returns a client at once; it connects with its first call. Use it with `async with`, or close it.

    Args:
        url: `ringfold://[TOKEN@]host:port[,host:port...]`. One node is enough.
        token: Default: the one in `url`, or else the variable RINGFOLD_TOKEN.
        tls: Default: no encryption.
        timeout: Seconds that a call may take, retries included. Default: 10.
        discover: With False, the client uses only the nodes in `url`. Default: True.
    """
    return Client(parse_target(url, token, tls, timeout, discover))


class Client:
    """A client of a cluster, made by `connect`. All tasks of one event loop can share it.

    Calls fail with RingfoldError. Their `timeout` is in seconds and includes retries.
    """

    def __init__(self, target: Target) -> None:
        self._cluster = Cluster(target)
        self._calls = Calls(self._cluster)
        self._turns: WeakValueDictionary[tuple[str, str], asyncio.Lock] = WeakValueDictionary()
        self.values = Values(self._calls)
        self.segments = Segments(self._calls)

    def __repr__(self) -> str:
        return f"<ringfold.Client {','.join(self._cluster.target.seeds)}>"

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes the connections. Calls under way fail with CLOSED."""
        await self._cluster.close()

    async def append(
        self,
        customer_id: str,
        events: Event | Sequence[Event],
        *,
        aggregate: str = "customer",
        expected: Expected = "any",
        append_id: UUID | str | None = None,
        timeout: float | None = None,
    ) -> AppendResult:
        """Appends events atomically and durably. Raises ConflictError if the stream is not as `expected`.

        The client's own retries are applied once. To make yours safe as well, pass the same `append_id`.
        It is a UUID, or another unique text, which is hashed like HTTP's `Idempotency-Key`. Unlike HTTP,
        this client takes every spelling that `uuid.UUID` reads as a UUID, such as 32 hex digits.
        """
        request = pb.AppendRequest(
            customer_id=customer_id,
            aggregate_type=aggregate,
            append_id=requests.append_id(append_id),
            expected_revision=requests.expected_revision(expected),
            events=requests.events(events),
        )
        answer = await self._calls.exchange(customer_id, pb.ExchangeCall(append=request), timeout)
        return results.appended(answer.append, answer.append, append_id is not None)

    async def get(
        self,
        customer_id: str,
        *,
        aggregate: str = "customer",
        decode: Decode[State] | None = None,
        at_revision: int | None = None,
        at_time: datetime | None = None,
        occurred_by: datetime | date | None = None,
        consistency: Consistency | None = None,
        session_token: str | None = None,
        timeout: float | None = None,
    ) -> Lookup[State] | None:
        """Returns the state, now or at an earlier point; None if the stream has no events or was removed.

        `decode` turns the state's JSON into your type, such as `Wallet.from_dict` or `Wallet.model_validate`.
        `at_time` goes by when events were recorded, and `occurred_by` by when they occurred.
        You can give both. A `date` in `occurred_by` includes that whole day, in UTC.
        `consistency` is "linearizable" by default, and "session" if you pass a `session_token`.
        """
        if at_revision is not None and (at_time or occurred_by) is not None:
            raise invalid(f"give at_revision or {'at_time' if at_time else 'occurred_by'}, not both")
        request = pb.GetRequest(
            customer_id=customer_id,
            aggregate_type=aggregate,
            at_revision=requests.number(at_revision, "at_revision"),
            at_time_ms=requests.milliseconds(at_time, "at_time"),
            occurred_by_ms=requests.last_millisecond(occurred_by, "occurred_by"),
            consistency=requests.consistency(consistency, session_token),
            session_token=session_token,
        )
        answer = await self._calls.exchange(customer_id, pb.ExchangeCall(get=request), timeout)
        return results.lookup(answer.get, decode, customer_id, aggregate)

    async def identify(
        self,
        /,
        customer_id: str | None = None,
        *,
        guest: bool = False,
        occurred_at: datetime | None = None,
        passive: bool = False,
        dry_run: bool = False,
        timeout: float | None = None,
        **identifiers: str | None,
    ) -> Identified:
        """Finds or creates the customer that these ids name, and links what they prove to be one person.

        Args:
            identifiers: `email`, `phone`, `anonymous`, or a kind of your own, such as `shopify`.
            guest: `customer_id` is no account, because it was made from an email address or a phone number.
            occurred_at: When the data that you are about to store occurred. Default: now, but a removed
                person then stays removed. So pass it for a sign-up, an order or a payment.
            passive: The data is neither an order nor a registration, so a removed person stays removed.
            dry_run: Stores and links nothing.
        """
        request = pb.IdentifyRequest(
            customer_id=customer_id,
            identifiers=people.identifiers(identifiers),
            is_guest=guest,
            occurred_at_ms=requests.milliseconds(occurred_at, "occurred_at"),
            is_passive=passive,
            is_dry_run=dry_run,
        )
        answer = await self._calls.exchange(customer_id or None, pb.ExchangeCall(identify=request), timeout)
        return people.identified(answer.identify)

    async def person(
        self,
        /,
        customer_id: str | None = None,
        *,
        aggregate: str = "customer",
        decode: Decode[State] | None = None,
        include: Include | None = None,
        timeout: float | None = None,
        **identifier: str | None,
    ) -> Person[State] | None:
        """Looks a person up by any of its customer ids, or by one identifier. Returns None for nobody.

        `decode` is as for `get`. The states of included aggregates remain JSON.
        """
        request = people.person_request(customer_id, identifier, aggregate)
        if include is not None:
            whole = people.overview_request(request, include)
            answer = await self._calls.unary("GetPersonOverview", whole, customer_id or None, timeout)
            return people.overview(
                pb.GetPersonOverviewResponse.FromString(answer), include, decode, aggregate
            )
        call = pb.ExchangeCall(get_person=request)
        response = (await self._calls.exchange(customer_id or None, call, timeout)).get_person
        return people.person(response, decode, aggregate)

    async def report(
        self,
        record: Reported,
        *,
        source: str,
        as_of: datetime | None = None,
        customer_id: str | None = None,
        email: str | None = None,
        shop: str | None = None,
        history: bool | None = None,
        timeout: float | None = None,
    ) -> ReportResult:
        """Appends what the store lacks of an order, a payment, a refund or a profile. It is safe to repeat.

        `as_of` is when `source` last changed the record. Only a profile may omit it.
        `customer_id` and `email` are as for `identify`.
        With `history=True` the events count as imported, so they cause only backfills.
        """
        request = reports.report_request(
            record,
            source=source,
            shop=shop,
            as_of=as_of,
            customer_id=customer_id,
            email=email,
            history=history,
        )
        answer = await self._calls.exchange(customer_id or None, pb.ExchangeCall(report=request), timeout)
        return reports.report_result(answer.report)

    async def orders(
        self, /, customer_id: str | None = None, *, timeout: float | None = None, **identifier: str | None
    ) -> list[Order]:
        """Lists the orders of a person, newest first. `timeout` applies to each 1,000 orders."""
        request = reports.orders_request(customer_id, identifier)
        orders: list[Order] = []
        while True:
            answer = await self._calls.unary("ListOrders", request, customer_id or None, timeout)
            page = pb.ListOrdersResponse.FromString(answer)
            orders += reports.orders(page)
            if not page.next_page_token:
                return orders
            request.page_token = page.next_page_token

    async def update(
        self,
        customer_id: str,
        decide: _Decide[State],
        *,
        aggregate: str = "customer",
        decode: Decode[State] | None = None,
        retries: float = 10,
        timeout: float | None = None,
    ) -> AppendResult | None:
        """Appends what `decide` returns for the current state, which is None for a new customer.

        If somebody else appends in between, `decide` runs again, at most `retries` times. With
        `retries=math.inf`, it tries until the timeout. Updates of one stream through this client take turns.
        Returns None if `decide` returns no events. `decode` is as for `get`.
        """
        seconds = self._calls.seconds(timeout)
        deadline = asyncio.timeout(seconds)
        try:
            async with deadline, self._turns.setdefault((customer_id, aggregate), asyncio.Lock()):
                return await self._update(customer_id, decide, aggregate, decode, retries, deadline, seconds)
        except TimeoutError:
            if deadline.expired():
                raise timed_out(seconds) from None
            raise

    async def _update(
        self,
        customer_id: str,
        decide: _Decide[State],
        aggregate: str,
        decode: Decode[State] | None,
        retries: float,
        deadline: asyncio.Timeout,
        timeout: float,
    ) -> AppendResult | None:
        loop, ends_at = asyncio.get_running_loop(), deadline.when() or math.inf
        conflicts = 0
        while True:
            found = await self.get(customer_id, aggregate=aggregate, decode=decode, timeout=timeout)
            decision = decide(found.state if found else None)
            events = await decision if isinstance(decision, Awaitable) else decision
            if not events:
                return None
            expected: Expected = found.revision if found else "no_stream"
            if (left := ends_at - loop.time()) <= 0:
                raise timed_out(timeout)
            # Only the append's own timeout can say that its outcome is unknown.
            deadline.reschedule(None)
            try:
                return await self.append(
                    customer_id, events, aggregate=aggregate, expected=expected, timeout=left
                )
            except ConflictError as error:
                conflicts += 1
                if conflicts > retries:
                    advice = "pass `retries=math.inf` to try until the timeout"
                    error.message += f" (update has decided {conflicts} times; {advice})"
                    raise
            except RingfoldError as error:
                advice = "Do not call update again. Pass its events and expected revision to append, with"
                error.message = error.message.replace("Repeat it with", advice)
                raise
            deadline.reschedule(ends_at)
            await asyncio.sleep(backoff_seconds(conflicts))

    async def write(
        self,
        customer_id: str,
        *changes: Append | PutValue | DeleteValue,
        append_id: UUID | str | None = None,
        timeout: float | None = None,
    ) -> WriteResult:
        """Changes several aggregates and values of a customer: all of them, or none."""
        call = requests.write(customer_id, changes, append_id)
        answer = await self._calls.exchange(customer_id, call, timeout)
        return results.written(answer.write, append_id is not None)

    async def remove(
        self,
        customer_id: str,
        *,
        aggregate: str | None = None,
        expected_revision: int | None = None,
        timeout: float | None = None,
    ) -> RemoveResult:
        """Removes a customer, or one `aggregate` of theirs, for good.

        A repeat would remove what was appended since, so the client does not retry when the outcome is
        unknown. After UNAVAILABLE or DEADLINE_EXCEEDED, look with `get` before you call this again.
        """
        if aggregate == "":
            raise invalid("aggregate is empty; leave it out to remove the whole customer")
        request = pb.RemoveRequest(
            customer_id=customer_id,
            aggregate_type=aggregate,
            expected_revision=requests.number(expected_revision, "expected_revision"),
        )
        call = pb.ExchangeCall(remove=request)
        removed = (await self._calls.exchange(customer_id, call, timeout, is_idempotent=False)).remove
        return RemoveResult(removed.removed_streams, removed.removed_values, removed.session_token)

    async def redact(
        self,
        customer_id: str,
        revision: int,
        path: str | Sequence[str | int],
        *,
        aggregate: str = "customer",
        replacement: object = erasure.REDACTED,
        timeout: float | None = None,
    ) -> RedactResult:
        """Replaces one value of a stored event for good. It is safe to repeat.

        States and indexes follow at once, and `await_erasure` waits until the old value has left the disks.

        Args:
            path: In the event as it is stored, such as `"text"`, `"metadata.ip"` or `["items", 0, "name"]`.
            replacement: Any JSON that passes the event's schema. None is JSON's null.
        """
        request = erasure.redact_request(customer_id, revision, path, aggregate, replacement)
        answer = pb.RedactResponse.FromString(
            await self._calls.unary("Redact", request, customer_id, timeout)
        )
        return RedactResult(answer.repeated, answer.session_token, tuple(answer.other_ids))

    async def await_erasure(
        self, customer_ids: Sequence[str], *, wait: float = erasure.WAIT_SECONDS_DEFAULT
    ) -> ErasureReceipt:
        """Waits until the removed and redacted data of these customers has left the files of every node.

        Check `complete`: after `wait` seconds it returns anyway, and names the nodes that have not
        confirmed. An empty list means all customers.
        """
        return await erasure.await_erasure(self._calls, customer_ids, wait)

    async def read(
        self,
        customer_id: str,
        *,
        aggregate: str = "customer",
        backwards: bool = False,
        from_revision: int | None = None,
        to_revision: int | None = None,
        limit: int | None = None,
        as_stored: bool = False,
        consistency: Consistency | None = None,
        session_token: str | None = None,
        timeout: float | None = None,
    ) -> AsyncGenerator[RecordedEvent, None]:
        """Yields the events of a stream, in their newest shape unless `as_stored`.

        Both revisions are included. `timeout` applies to the start, and to each restart after a failure.
        """
        request = pb.ReadRequest(
            customer_id=customer_id,
            aggregate_type=aggregate,
            direction=pb.DIRECTION_BACKWARDS if backwards else pb.DIRECTION_FORWARDS,
            from_revision=requests.number(from_revision, "from_revision"),
            to_revision=requests.number(to_revision, "to_revision"),
            limit=requests.number(limit, "limit", 1),
            as_stored=as_stored,
            consistency=requests.consistency(consistency, session_token),
            session_token=session_token,
        )
        async with aclosing(self._calls.stream("Read", request, customer_id, timeout, timeout)) as responses:
            async for response in responses:
                for event in pb.ReadResponse.FromString(response).events:
                    yield results.event(event)
                    following = event.revision + (-1 if backwards else 1)
                    if following < 0 or request.limit == 1 or event.revision == to_revision:
                        return
                    request.from_revision = following
                    request.limit = max(request.limit - 1, 0)

    def subscribe(
        self,
        *,
        start: Literal["beginning", "now"] = "now",
        checkpoint: str | None = None,
        aggregates: Sequence[str] = (),
        event_types: Sequence[str] = (),
        removals: bool = False,
        as_stored: bool = False,
        timeout: float | None = None,
    ) -> AsyncGenerator[Batch, None]:
        """Yields the events of all customers: after `checkpoint` if there is one, or else from `start`.

        It begins when you iterate, and `timeout` applies until the first batch. From then on it outlasts
        any outage, and neither skips nor repeats an event.

        From "now", it gets every event that this client writes after the call: a write begins the
        subscription, and waits for it. Other clients must wait for a batch with `caught_up`.
        """
        batches = self._batches(start, checkpoint, aggregates, event_types, removals, as_stored, timeout)
        return self._calls.starting.add(batches) if start == "now" and not checkpoint else batches

    async def _batches(
        self,
        start: str,
        checkpoint: str | None,
        aggregates: Sequence[str],
        event_types: Sequence[str],
        removals: bool,
        as_stored: bool,
        timeout: float | None,
    ) -> AsyncGenerator[Batch, None]:
        if start not in ("beginning", "now"):
            raise invalid("start is 'beginning' or 'now'; to resume, pass checkpoint")
        request = pb.SubscribeRequest(
            beginning=pb.Empty() if start == "beginning" and not checkpoint else None,
            checkpoint=checkpoint or None,
            aggregate_types=requests.names(aggregates),
            event_types=requests.names(event_types),
            removals=removals,
            as_stored=as_stored,
        )
        was_caught_up = False
        delivered: str | None = None
        stream = self._calls.stream("Subscribe", request, None, timeout, math.inf)
        try:
            async with aclosing(stream) as responses:
                async for response in responses:
                    step = pb.SubscribeResponse.FromString(response)
                    batch = results.batch(step, step.caught_up and not was_caught_up)
                    # A node's heartbeat only repeats the checkpoint.
                    if batch.events or batch.removals or batch.caught_up or batch.checkpoint != delivered:
                        request.checkpoint = delivered = batch.checkpoint
                        yield batch
                    was_caught_up |= step.caught_up
        except RingfoldError as error:
            # A node cannot offer a long checkpoint, because an error has limited room.
            if error.details.get("reason") == "truncated" and request.checkpoint:
                error.details.setdefault("checkpoint", requests.past_truncations(request.checkpoint))
            raise
        raise RingfoldError("UNAVAILABLE", "the subscription was ended; resume it", retryable=True)

    async def explain(
        self,
        customer_id: str,
        path: str | Sequence[str | int],
        *,
        aggregate: str = "customer",
        at_revision: int | None = None,
        timeout: float | None = None,
    ) -> Explanation:
        """Returns the events behind a value of the state, such as `"tags[0]"` or `["tags", 0]`."""
        request = pb.ExplainRequest(
            customer_id=customer_id,
            aggregate_type=aggregate,
            path=path_steps(path),
            at_revision=requests.number(at_revision, "at_revision"),
        )
        answer = pb.ExplainResponse.FromString(
            await self._calls.unary("Explain", request, customer_id, timeout)
        )
        events = [results.event(event) for event in answer.events]
        return Explanation(json.loads(answer.value or b"null"), events, answer.revision)

    def find(
        self,
        index: str,
        keys: Key | KeyRange,
        *,
        descending: bool = False,
        limit: int | None = None,
        timeout: float | None = None,
    ) -> AsyncGenerator[Found, None]:
        """Yields customers by the keys of an index, in their order. `timeout` applies to each page."""
        if not index:
            raise invalid("name an index, or use customers() to list everybody")
        request = pb.FindRequest(index=index, keys=requests.keys(keys), descending=descending)
        return (
            Found(found.customer_id, json.loads(found.key))
            async for found in self._pages("Find", request, _customers_of, limit, timeout)
        )

    def customers(
        self, *, limit: int | None = None, timeout: float | None = None
    ) -> AsyncGenerator[str, None]:
        """Yields the ids of all customers, in a stable order. `timeout` applies to each page."""
        return (
            found.customer_id
            async for found in self._pages("Find", pb.FindRequest(), _customers_of, limit, timeout)
        )

    def index_totals(
        self,
        index: str,
        keys: Key | KeyRange = KeyRange(),
        *,
        descending: bool = False,
        limit: int | None = None,
        timeout: float | None = None,
    ) -> AsyncGenerator[IndexTotal, None]:
        """Counts the customers of each key, and sums their amounts. `timeout` applies to each page."""
        request = pb.ReadTotalsRequest(index=index, keys=requests.keys(keys), descending=descending)
        return self._pages("ReadTotals", request, _index_totals_of, limit, timeout)

    def totals(
        self,
        projection: str,
        keys: Key | KeyRange = KeyRange(),
        *,
        descending: bool = False,
        limit: int | None = None,
        timeout: float | None = None,
    ) -> AsyncGenerator[tuple[Key, Any], None]:
        """Yields the keys of a projection with their totals. `timeout` applies to each page."""
        request = pb.ReadProjectionRequest(
            projection=projection, keys=requests.keys(keys), descending=descending
        )
        return self._pages("ReadProjection", request, _totals_of, limit, timeout)

    async def _pages(
        self,
        method: str,
        request: pb.FindRequest | pb.ReadTotalsRequest | pb.ReadProjectionRequest,
        decode: Callable[[bytes], tuple[Sequence[_Item], str]],
        limit: int | None,
        timeout: float | None,
    ) -> AsyncGenerator[_Item, None]:
        left = requests.number(limit, "limit", 1) or requests.NUMBER_MAX
        while left > 0:
            request.limit = min(left, PAGE_ITEMS_MAX)
            items, request.page_token = decode(await self._calls.unary(method, request, None, timeout))
            for item in items:
                yield item
            if not request.page_token:
                return
            left -= len(items)


def _customers_of(response: bytes) -> tuple[Sequence[pb.FindResponse.Found], str]:
    page = pb.FindResponse.FromString(response)
    return page.customers, page.next_page_token


def _index_totals_of(response: bytes) -> tuple[Sequence[IndexTotal], str]:
    page = pb.ReadTotalsResponse.FromString(response)
    totals = [
        IndexTotal(json.loads(total.key), total.customers, total.sum if total.HasField("sum") else None)
        for total in page.totals
    ]
    return totals, page.next_page_token


def _totals_of(response: bytes) -> tuple[Sequence[tuple[Key, Any]], str]:
    page = pb.ReadProjectionResponse.FromString(response)
    return [(json.loads(entry.key), json.loads(entry.value)) for entry in page.entries], page.next_page_token
