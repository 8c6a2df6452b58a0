"""With a cluster that has lost one of its three nodes; test/clients/python.process.test.ts starts it."""

import os
from time import monotonic
from unittest import IsolatedAsyncioTestCase, mock

from ringfold import connect


class IncompleteReceipt(IsolatedAsyncioTestCase):
    async def test_it_comes_after_the_whole_wait_and_names_the_lost_node(self) -> None:
        async with connect(os.environ["NODE_ADDRESS"], timeout=30) as client:
            await client.get("ana")
            began = monotonic()
            # The wait must outlast its first call.
            with mock.patch("ringfold._erasure.CALL_WAIT_SECONDS_MAX", 0.1):
                receipt = await client.await_erasure(["ana"], wait=3)
            self.assertGreaterEqual(monotonic() - began, 3)
        self.assertFalse(receipt.complete)
        [lost] = [node for node in receipt.nodes if node.address == os.environ["LOST_ADDRESS"]]
        self.assertFalse(lost.cleared)
        self.assertTrue(lost.reason)
