"""Identifiers and persons, with the node that test/clients/python.process.test.ts starts."""

import asyncio
import os
from datetime import UTC, datetime, timedelta
from typing import Any
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, Identifier, Refusal, RingfoldError, connect


class People(IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.client = await self.enterAsyncContext(connect(f"ringfold://{os.environ['NODE_ADDRESS']}"))

    async def test_a_visitor_who_logs_in_is_one_person(self) -> None:
        visitor = await self.client.identify(anonymous="device-1", email=None)
        assert visitor.customer_id is not None
        self.assertEqual(visitor.status, "created")
        await self.client.append(visitor.customer_id, Event("tagged", {"tag": "visitor"}))
        await self.client.append("ana", Event("tagged", {"tag": "vip"}))

        account = await self.client.identify("ana", email="Ana@Example.com", anonymous="device-1")
        self.assertEqual((account.status, account.linked), ("found", [visitor.customer_id]))

        person = await self.client.person(email="ana@example.com")
        assert person is not None and person.state is not None
        self.assertEqual(person, await self.client.person(visitor.customer_id))
        self.assertEqual((person.id, sorted(person.state["tags"])), ("ana", ["vip", "visitor"]))
        self.assertEqual([customer.kind for customer in person.customers], ["account", "anonymous"])
        self.assertEqual(person.customers[0].identifiers, [Identifier("email", "ana@example.com")])
        [link] = person.links
        self.assertEqual((link.customer_ids, link.by), (("ana", visitor.customer_id), "anonymous"))
        self.assertLess(abs(datetime.now(UTC) - link.linked_at), timedelta(minutes=5))

    async def test_concurrent_calls_get_one_customer(self) -> None:
        answers = await asyncio.gather(*(self.client.identify(shopify="7001") for _ in range(20)))
        self.assertEqual(len({answer.customer_id for answer in answers}), 1)

    async def test_two_accounts_stay_apart_but_a_guest_joins(self) -> None:
        address = "family@example.com"
        await self.client.identify("ben", email=address)
        refused = await self.client.identify("bea", email=address)
        self.assertEqual(refused.refusals, [Refusal("email", address, "shared-identifier")])
        self.assertEqual((await self.client.identify("b-3", email=address, guest=True)).linked, ["ben"])

    async def test_a_dry_run_stores_nothing(self) -> None:
        answer = await self.client.identify(email="cy@example.com", dry_run=True)
        self.assertEqual((answer.status, answer.customer_id), ("created", None))
        self.assertIsNone(await self.client.person(email="cy@example.com"))

    async def test_a_removed_person_stays_out_until_a_later_order(self) -> None:
        address = os.environ["REMOVED_EMAIL"]
        old = await self.client.identify(email=address, occurred_at=datetime(2020, 1, 1, tzinfo=UTC))
        self.assertEqual((old.status, old.customer_id), ("suppressed", None))
        self.assertIsNotNone(old.removed_at)
        self.assertEqual((await self.client.identify(email=address)).status, "suppressed")
        now = datetime.now(UTC)
        passive = await self.client.identify(email=address, occurred_at=now, passive=True)
        self.assertEqual(passive.status, "suppressed")
        self.assertEqual((await self.client.identify(email=address, occurred_at=now)).status, "created")

    async def test_bad_arguments_are_refused(self) -> None:
        number: Any = 7001
        for call in (
            self.client.identify(),
            self.client.identify("null"),
            self.client.identify(shopify=number),
            self.client.identify(userId="u-1"),
            self.client.identify("dee", occurred_at=datetime(2020, 1, 1)),
            self.client.person(),
            self.client.person("ana", email="ana@example.com"),
        ):
            with self.assertRaises(RingfoldError) as raised:
                await call
            self.assertEqual(raised.exception.code, "INVALID_ARGUMENT")
