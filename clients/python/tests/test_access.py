"""With a node that has the accounts `ops` and `reader`; test/clients/python.test.ts starts it."""

import os
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect


class Access(IsolatedAsyncioTestCase):
    async def test_every_kind_of_call_carries_the_token(self) -> None:
        async with connect(f"ringfold://{os.environ['OPS_TOKEN']}@{os.environ['NODE_ADDRESS']}") as client:
            await client.append("ana", Event("tagged", {"tag": "vip"}))
            self.assertEqual([event.actor async for event in client.read("ana")], ["ops"])
            self.assertEqual([found.customer_id async for found in client.find("tag", "vip")], ["ana"])

    async def test_refusals_are_final_and_show_no_token(self) -> None:
        reader = os.environ["READER_TOKEN"]
        wrong = reader[:-8] + "A" * 8
        for token, code in {
            None: "UNAUTHENTICATED",
            wrong: "UNAUTHENTICATED",
            reader: "PERMISSION_DENIED",
        }.items():
            async with connect(os.environ["NODE_ADDRESS"], token=token) as client:
                with self.assertRaises(RingfoldError) as raised:
                    await client.append("ben", Event("registered"))
            self.assertEqual(raised.exception.code, code)
            self.assertNotRegex(str(raised.exception), f"gave up|{reader[:-8]}")
