"""A subscription from now gets what its client writes after the call."""

import asyncio
import os
from collections.abc import AsyncGenerator, Awaitable
from contextlib import aclosing, suppress
from datetime import UTC, datetime
from unittest import IsolatedAsyncioTestCase
from uuid import uuid4

from ringfold import Append, Batch, Event, ReportedOrder, RingfoldError, connect


def tagged(tag: str) -> Event:
    return Event("tagged", {"tag": tag})


async def tags_until_last(batches: AsyncGenerator[Batch, None]) -> list[str]:
    tags: list[str] = []
    async with asyncio.timeout(20), aclosing(batches):
        while "last" not in tags:
            tags += [event.data["tag"] for event in (await anext(batches)).events]
    return tags


class WithNode(IsolatedAsyncioTestCase):
    variable = "NODE_ADDRESS"

    async def asyncSetUp(self) -> None:
        self.client = await self.enterAsyncContext(connect(os.environ[self.variable], discover=False))
        self.who = str(uuid4())

    async def fails(self, code: str, call: Awaitable[object]) -> RingfoldError:
        with self.assertRaises(RingfoldError) as raised:
            await call
        self.assertEqual(raised.exception.code, code, raised.exception)
        return raised.exception


class Answered(WithNode):
    async def test_gets_the_appends_before_its_iteration(self) -> None:
        await self.client.append(self.who, tagged("before"))
        one, other = self.client.subscribe(), self.client.subscribe()
        # These are more than the calls that a client runs at a time.
        await asyncio.gather(*(self.client.append(self.who, tagged("a")) for _ in range(600)))
        await self.client.append(self.who, tagged("last"))
        for batches in (one, other):
            self.assertEqual(await tags_until_last(batches), ["a"] * 600 + ["last"])

    async def test_gets_an_append_while_another_task_iterates(self) -> None:
        tags = asyncio.create_task(tags_until_last(self.client.subscribe()))
        await self.client.append(self.who, tagged("last"))
        self.assertEqual(await tags, ["last"])

    async def test_hides_heartbeats(self) -> None:
        checkpoints: list[str] = []
        with suppress(TimeoutError):
            # A node sends one after about 5 seconds.
            async with asyncio.timeout(7):
                async for batch in self.client.subscribe():
                    if batch.caught_up or checkpoints:
                        checkpoints.append(batch.checkpoint)
        self.assertTrue(checkpoints)
        self.assertEqual(len(checkpoints), len(set(checkpoints)))

    async def test_a_refusal_reaches_only_the_iteration(self) -> None:
        too_many = [f"type-{number}" for number in range(5000)]
        batches, never_iterated = (self.client.subscribe(event_types=too_many) for _ in range(2))
        await self.client.append(self.who, tagged("a"))
        await self.fails("INVALID_ARGUMENT", asyncio.wait_for(anext(batches), 20))
        await never_iterated.aclose()


class FirstAttemptBreaks(WithNode):
    variable = "BREAKING_ADDRESS"

    async def test_misses_nothing(self) -> None:
        batches = self.client.subscribe()
        await self.client.append(self.who, tagged("last"))
        self.assertEqual(await tags_until_last(batches), ["last"])


class Unanswered(WithNode):
    """No subscription gets through the proxy at this address."""

    variable = "HOLDING_ADDRESS"

    async def test_every_write_waits_until_its_own_timeout(self) -> None:
        client, who, now = self.client, self.who, datetime.now(UTC)
        self.assertIsNone(await client.get(who))
        order = ReportedOrder(id="1", placed_at=now, currency="EUR", total_minor=1)
        async with aclosing(client.subscribe(timeout=600)):
            for write in (
                client.append(who, tagged("a"), timeout=0.1),
                client.write(who, Append([tagged("a")]), timeout=0.1),
                client.values.put(who, "cart", 1, timeout=0.1),
                client.identify(who, email="ana@example.com", timeout=0.1),
                client.report(order, source="shop", customer_id=who, as_of=now, timeout=0.1),
                client.redact(who, 0, "tag", timeout=0.1),
                client.remove(who, timeout=0.1),
            ):
                error = await self.fails("DEADLINE_EXCEEDED", write)
                self.assertIn("subscription from now", error.message)
            self.assertIsNone(await client.get(who))

    async def test_writes_pass_once_it_is_closed(self) -> None:
        batches = self.client.subscribe(timeout=600)
        append = asyncio.create_task(self.client.append(self.who, tagged("a")))
        self.assertIsNone(await self.client.get(self.who))
        await batches.aclose()
        await append
        self.assertEqual([batch async for batch in batches], [])

    async def test_writes_pass_once_its_iteration_is_cancelled(self) -> None:
        batches = self.client.subscribe(timeout=600)
        with self.assertRaises(TimeoutError):
            await asyncio.wait_for(anext(batches), 0.1)
        await self.client.append(self.who, tagged("a"))

    async def test_writes_pass_once_it_has_given_up(self) -> None:
        await self.client.get(self.who)
        batches = self.client.subscribe(timeout=0.1)
        await self.client.append(self.who, tagged("a"))
        await self.fails("DEADLINE_EXCEEDED", anext(batches))

    async def test_no_write_waits_for_other_subscriptions(self) -> None:
        from_beginning, closed = self.client.subscribe(start="beginning"), self.client.subscribe(timeout=600)
        await closed.aclose()
        self.client.subscribe(timeout=600)
        await self.client.append(self.who, tagged("a"))
        await from_beginning.aclose()
