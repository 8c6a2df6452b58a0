"""The main calls of both clients, with the node that test/clients/python.gate.process.test.ts starts."""

import asyncio
import inspect
import os
from concurrent.futures import ThreadPoolExecutor
from typing import Any, assert_type
from unittest import TestCase

import ringfold
from ringfold import ConflictError, Event

ADDRESS = os.environ["NODE_ADDRESS"]


def tagged(tag: str) -> Event:
    return Event("tagged", {"tag": tag})


def count_tags(state: Any) -> int:
    return len(state["tags"])


def calls_of(target: object) -> dict[str, object]:
    """Returns the arguments of each call with their defaults, also for `values` and `segments`."""
    members = {name: getattr(target, name) for name in dir(target) if not name.startswith("_")}
    return {
        name: [(one.name, one.kind, one.default) for one in inspect.signature(member).parameters.values()]
        if callable(member)
        else calls_of(member)
        for name, member in members.items()
    }


class BothClients(TestCase):
    def test_they_have_the_same_calls(self) -> None:
        self.maxDiff = None
        self.assertEqual(calls_of(ringfold.connect_blocking(ADDRESS)), calls_of(ringfold.connect(ADDRESS)))
        self.assertEqual(
            inspect.signature(ringfold.connect_blocking).parameters,
            inspect.signature(ringfold.connect).parameters,
        )

    def test_asyncio(self) -> None:
        async def main() -> None:
            async with ringfold.connect(ADDRESS) as client:
                batches = client.subscribe()
                await asyncio.gather(*(client.append("ana", tagged(f"t{n}")) for n in range(8)))
                await client.update("ana", lambda count: tagged(f"t{count}"), decode=count_tags)
                with self.assertRaises(ConflictError):
                    await client.append("ana", tagged("late"), expected=7)
                found = await client.get("ana", decode=count_tags)
                assert found
                self.assertEqual((found.state, found.revision), (9, 8))
                self.assertEqual([event.revision async for event in client.read("ana")], list(range(9)))
                while not (batch := await anext(batches)).events:
                    pass
                self.assertEqual((batch.events[0].customer_id, batch.events[0].revision), ("ana", 0))
                await batches.aclose()

        asyncio.run(main())

    def test_blocking(self) -> None:
        with ringfold.connect_blocking(ADDRESS) as client, ThreadPoolExecutor(8) as threads:
            batches = client.subscribe()
            list(threads.map(lambda n: client.append("ben", tagged(f"t{n}")), range(8)))
            client.update("ben", lambda count: tagged(f"t{count}"), decode=count_tags)
            with self.assertRaises(ConflictError):
                client.append("ben", tagged("late"), expected=7)
            found = client.get("ben", decode=count_tags)
            assert found
            self.assertEqual((assert_type(found.state, int), found.revision), (9, 8))
            self.assertEqual([event.revision for event in client.read("ben")], list(range(9)))
            first = next(event for batch in batches for event in batch.events)
            self.assertEqual((first.customer_id, first.revision), ("ben", 0))
            batches.close()
