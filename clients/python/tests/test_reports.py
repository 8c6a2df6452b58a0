"""Reports and orders, with the node that test/clients/python.process.test.ts starts."""

import os
from datetime import datetime, timedelta, timezone
from unittest import IsolatedAsyncioTestCase

from ringfold import (
    Event,
    Include,
    ReportedOrder,
    ReportedPayment,
    ReportedProfile,
    ReportedRefund,
    RingfoldError,
    connect,
)

NOON = datetime(2020, 1, 5, 12, tzinfo=timezone(timedelta(hours=2)))
ORDER = ReportedOrder(id="#7", placed_at=NOON, currency="EUR", total_minor=3400, paid_minor=3400)


class Reports(IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.client = await self.enterAsyncContext(connect(f"ringfold://{os.environ['NODE_ADDRESS']}"))

    async def test_a_shop_and_its_provider_count_once(self) -> None:
        email = "buyer@example.com"
        first = await self.client.report(ORDER, source="shop", email=email, as_of=NOON)
        self.assertEqual([event.type for event in first.events], ["order-placed", "payment-received"])
        older = await self.client.report(ORDER, source="shop", email=email, as_of=NOON - timedelta(days=1))
        self.assertEqual((older.status, older.customer_id), ("unchanged", first.customer_id))
        payment = ReportedPayment(id="p1", currency="EUR", amount_minor=3400, order_id="7")
        refund = ReportedRefund(id="r1", currency="EUR", amount_minor=500, payment_id="p1")
        await self.client.report(payment, source="bank", email=email, as_of=NOON)
        await self.client.report(refund, source="bank", email=email, as_of=NOON)

        [order] = await self.client.orders(email=email)
        self.assertEqual((order.placed_at, order.cancelled_at, order.sources), (NOON, None, ["bank", "shop"]))
        self.assertEqual((order.paid_minor, order.refunded_minor, order.net_sales_minor), (3400, 500, 2900))

        include = Include(aggregates=["customer"], segments=True, orders=1)
        person = await self.client.person(email=email, include=include)
        assert person and person.orders and person.aggregates
        self.assertEqual((person.orders.latest, person.orders.net_sales_minor), ([order], {"EUR": 2900}))
        self.assertEqual(person.aggregates["customer"].state, person.state)
        self.assertIsInstance(person.segments, list)
        self.assertIsNone(await self.client.person("no-buyer", include=include))

    async def test_a_profile_keeps_what_is_omitted(self) -> None:
        consents = {"news": {"given": True, "at": NOON}}
        first = ReportedProfile(phone="+49 30 5550142", traits={"plan_name": "pro"}, consents=consents)
        await self.client.report(first, source="crm", customer_id="pia")
        for profile, event in [
            (
                ReportedProfile(traits={"plan_name": None}),
                Event("traits-changed", {"traits": {"plan_name": None}}),
            ),
            (ReportedProfile(phone=None), Event("phone-changed", {"phone": None})),
        ]:
            result = await self.client.report(profile, source="crm", customer_id="pia")
            self.assertEqual(result.events, [event])

    async def test_orders_has_all_pages(self) -> None:
        sums = {"itemCount": 1, "total": {"amountMinor": 1, "currency": "EUR"}}
        events = [Event("order-placed", {"orderId": f"W-{number}", **sums}) for number in range(1001)]
        await self.client.append("wholesaler", events[:1000])
        await self.client.append("wholesaler", events[1000:])
        self.assertEqual(len(await self.client.orders("wholesaler")), 1001)

    async def test_a_time_needs_its_zone(self) -> None:
        with self.assertRaisesRegex(RingfoldError, "as_of must be a datetime with a time zone"):
            await self.client.report(ORDER, source="shop", customer_id="x", as_of=NOON.replace(tzinfo=None))
