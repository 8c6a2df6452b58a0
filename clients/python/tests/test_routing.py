"""Calls go straight to owners, in the cluster that test/clients/python.process.test.ts starts."""

import asyncio
import json
import os
from unittest import IsolatedAsyncioTestCase, mock

from ringfold import _messages as pb
from ringfold import connect


def without_forwarding(request: pb.ExchangeRequest) -> bytes:
    request.calls[0].pass_on = False
    return request.SerializeToString()


class Routing(IsolatedAsyncioTestCase):
    async def test_the_chosen_node_is_the_owner(self) -> None:
        addresses = list(json.loads(os.environ["PIDS_BY_ADDRESS"]))
        # The last node leads the most partitions, so the first one cannot own every customer.
        async with asyncio.timeout(30), connect(addresses[0]) as client:
            cluster = client._cluster
            with (
                mock.patch("ringfold._exchange.encode", without_forwarding),
                mock.patch.object(cluster, "demote") as retried,
            ):
                while True:
                    retried.reset_mock()
                    await asyncio.gather(*(client.get(f"routed-{number}") for number in range(50)))
                    # Until then, connections are being made or leaders are moving.
                    if not retried.called:
                        break
