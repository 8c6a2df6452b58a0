"""Redaction and receipts, with the node that test/clients/python.process.test.ts starts."""

import os
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect


def note(text: str) -> Event:
    return Event("note-added", {"text": text}, metadata={"ip": "192.0.2.1"})


def is_on_disk(text: str) -> bool:
    for path in Path(os.environ["DATA_DIRECTORY"]).rglob("*"):
        try:
            if path.is_file() and text.encode() in path.read_bytes():
                return True
        except FileNotFoundError:
            pass  # LevelDB has deleted the file since it was listed.
    return False


class Erasure(IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.client = await self.enterAsyncContext(connect(f"ringfold://{os.environ['NODE_ADDRESS']}"))

    async def test_one_value_of_one_event_is_replaced(self) -> None:
        await self.client.append("ana", [note("first"), note("second")])
        results = [await self.client.redact("ana", 1, "text") for _ in range(2)]
        self.assertEqual([result.repeated for result in results], [False, True])
        events = self.client.read("ana", consistency="session", session_token=results[0].session_token)
        self.assertEqual([event.data["text"] async for event in events], ["first", "[redacted]"])

    async def test_a_replacement_is_any_json(self) -> None:
        viewed = Event("viewed", {"items": [{"name": "tea"}]}, metadata={"ip": "192.0.2.1"})
        await self.client.append("ben", viewed, aggregate="activity")
        await self.client.redact("ben", 0, ["items", 0, "name"], aggregate="activity", replacement="")
        await self.client.redact("ben", 0, "metadata.ip", aggregate="activity", replacement=None)
        [event] = [event async for event in self.client.read("ben", aggregate="activity")]
        self.assertEqual((event.data, event.metadata), ({"items": [{"name": ""}]}, {"ip": None}))

    async def test_a_receipt_comes_when_the_value_has_left_the_disk(self) -> None:
        secret = "Zq8xW3vK7pLm2RtY"
        await self.client.append("cy", note(secret))
        self.assertTrue(is_on_disk(secret))
        await self.client.redact("cy", 0, "text")

        receipt = await self.client.await_erasure(["cy"])
        self.assertFalse(is_on_disk(secret))
        self.assertEqual((receipt.complete, receipt.database), (True, None))
        self.assertEqual((receipt.unconfirmed_partitions, receipt.former_node_ids), ([], []))
        self.assertLess(abs(datetime.now(UTC) - receipt.checked_at), timedelta(minutes=5))
        [node] = receipt.nodes
        self.assertEqual(node.address, os.environ["NODE_ADDRESS"])
        self.assertEqual((node.cleared, node.copies, node.reason), (True, 1, None))

    async def test_bad_arguments_are_refused_and_change_nothing(self) -> None:
        none: Any = None
        await self.client.append("dee", note("kept"))
        for code, call in (
            ("INVALID_ARGUMENT", self.client.redact("dee", none, "text")),
            ("INVALID_ARGUMENT", self.client.redact("dee", -1, "text")),
            ("INVALID_ARGUMENT", self.client.redact("dee", 0, "missing")),
            ("INVALID_ARGUMENT", self.client.redact("dee", 0, "text", replacement={"a set"})),
            ("INVALID_EVENT", self.client.redact("dee", 0, "text", replacement=7)),
            ("INVALID_ARGUMENT", self.client.await_erasure([none])),
            ("INVALID_ARGUMENT", self.client.await_erasure("")),
            ("INVALID_ARGUMENT", self.client.await_erasure(["dee"], wait=-1)),
        ):
            with self.assertRaises(RingfoldError) as raised:
                await call
            self.assertEqual(raised.exception.code, code)
        self.assertEqual([event.data async for event in self.client.read("dee")], [{"text": "kept"}])
