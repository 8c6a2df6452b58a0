"""Segments, with the node that test/clients/python.process.test.ts starts."""

import asyncio
import os
from datetime import UTC, datetime, timedelta
from typing import Any
from unittest import IsolatedAsyncioTestCase

from ringfold import Condition, Event, RingfoldError, SegmentEvent, SegmentMember, SegmentPreview, connect
from ringfold._segments import PAGE_MEMBERS


def tagged(tag: str) -> Event:
    return Event("tagged", {"tag": tag})


def has_tag(tag: str) -> Condition:
    return {"state": "tags", "contains": tag}


class Segments(IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        address = os.environ["NODE_ADDRESS"]
        self.client = await self.enterAsyncContext(connect(f"ringfold://{address}", timeout=60))
        self.segments = self.client.segments

    async def test_a_segment_is_defined_changed_and_deleted(self) -> None:
        defined = await self.segments.define("life", has_tag("one"))
        self.assertEqual((defined.name, defined.version, defined.condition), ("life", 1, has_tag("one")))
        self.assertLess(abs(datetime.now(UTC) - defined.defined_at), timedelta(minutes=5))
        self.assertEqual((await self.segments.define("life", has_tag("two"))).version, 2)
        self.assertEqual((await self.segments.get("life")).condition, has_tag("two"))
        self.assertEqual((await self.segments.all())["life"].version, 2)

        self.assertEqual([await self.segments.delete("life") for _ in range(2)], [True, False])
        self.assertNotIn("life", await self.segments.all())

    async def test_members_are_persons(self) -> None:
        contact = {"name": "Ana", "email": "ana@example.com", "phone": "+4930555"}
        await self.client.append("ana", Event("registered", contact))
        await self.client.append("ben", tagged("vip"))
        visitor = (await self.client.identify(anonymous="device-1")).customer_id
        assert visitor is not None
        await self.client.append(visitor, tagged("vip"))
        await self.client.identify("ana", anonymous="device-1")

        await self.segments.define("vip", has_tag("vip"))
        members = {member.person_id: member async for member in self.segments.members("vip")}
        self.assertEqual(
            members,
            {
                "ana": SegmentMember("ana", ["ana", visitor], "Ana", "ana@example.com", phone="+4930555"),
                "ben": SegmentMember("ben", ["ben"], None, None),
            },
        )
        built = await self.segments.get("vip")
        self.assertEqual((built.status, built.built_percent, built.problem), ("live", 100, None))
        self.assertEqual(built.count, 2)
        self.assertEqual([await self.segments.of(one) for one in (visitor, "nobody")], [["vip"], []])

    async def test_members_come_from_all_pages(self) -> None:
        ids = [f"crowd-{number}" for number in range(PAGE_MEMBERS + 1)]
        await asyncio.gather(*(self.client.append(one, tagged("crowd")) for one in ids))
        await self.segments.define("crowd", has_tag("crowd"))
        self.assertCountEqual([member.person_id async for member in self.segments.members("crowd")], ids)

    async def test_why_has_each_condition_with_its_events(self) -> None:
        at = datetime(2026, 1, 2, tzinfo=UTC)
        await self.client.append("cy", [tagged("a"), Event("note-added", {"text": "hi"}, occurred_at=at)])
        await self.segments.define("noted", {"all": [{"did": "note-added"}, has_tag("b")]})

        why = await self.segments.why("noted", "cy")
        assert why is not None
        self.assertEqual((why.segment, why.person_id, why.is_member), ("noted", "cy", False))
        self.assertEqual((why.reason.kind, why.reason.value), ("all", None))
        did, state = why.reason.parts
        self.assertEqual((did.kind, did.holds, did.value), ("did", True, 1))
        self.assertIn("note-added", did.text)
        self.assertEqual(did.events, [SegmentEvent("cy", "customer", 1, "note-added", at)])
        self.assertEqual((state.kind, state.holds), ("state", False))
        self.assertIsNone(await self.segments.why("noted", "nobody"))

    async def test_a_preview_counts_and_saves_nothing(self) -> None:
        await self.client.append("dee", tagged("rare"))
        await self.client.append("eve", tagged("common"))
        names = list(await self.segments.all())
        count = len([one async for one in self.client.customers()])
        preview = await self.segments.preview(has_tag("rare"))
        self.assertEqual(preview, SegmentPreview(count, 1, count, 1, is_exact=True, failed=0))
        self.assertEqual(list(await self.segments.all()), names)

    async def test_an_event_that_nobody_has_is_a_warning(self) -> None:
        condition = {"did": "Never Tracked", "aggregate": "activity"}
        preview = await self.segments.preview(condition)
        self.assertIn("'Never Tracked'", preview.warnings[0])
        self.assertEqual((await self.segments.define("never", condition)).warnings, preview.warnings)
        await self.segments.delete("never")

    async def test_bad_arguments_are_refused(self) -> None:
        text: Any = "vip"
        for call in (
            self.segments.define("Not a name", has_tag("vip")),
            self.segments.define("bad", text),
            self.segments.define("bad", {"did": "no-such-event"}),
            self.segments.define("bad", {"state": "tags", "contains": None}),
            self.segments.preview({"state": "tags", "in": {"a set"}}),
            self.segments.get(""),
            self.segments.get("unknown"),
            self.segments.delete(""),
            self.segments.why("unknown", "ana"),
            self.segments.of(""),
            anext(self.segments.members("unknown")),
        ):
            with self.assertRaises(RingfoldError) as raised:
                await call
            self.assertEqual(raised.exception.code, "INVALID_ARGUMENT")
