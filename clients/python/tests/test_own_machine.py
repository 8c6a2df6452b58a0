"""With two nodes on two machines, without accounts; test/clients/python.process.test.ts starts them."""

import asyncio
import os
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect


class OwnMachine(IsolatedAsyncioTestCase):
    async def test_a_refusal_names_the_first_grant(self) -> None:
        async with connect(os.environ["FAR_ADDRESS"]) as client:
            with self.assertRaisesRegex(RingfoldError, "^UNAUTHENTICATED: .*access grant ops --operate"):
                await client.get("ana")

    async def test_a_refusing_member_does_not_end_the_wait_for_the_own_node(self) -> None:
        async with connect(os.environ["OWN_ADDRESS"]) as client:
            for number in range(20):
                await client.append(f"customer-{number}", Event("registered"))
            cluster = client._cluster
            while os.environ["FAR_ADDRESS"] not in cluster._failures:
                await asyncio.sleep(0.01)
            cluster.connected[os.environ["OWN_ADDRESS"]].end("the test has cut it")
            self.assertIsNotNone(await client.get("customer-0"))
