"""Nodes fail under load, in the cluster that test/clients/python.process.test.ts starts."""

import asyncio
import json
import os
import signal
from unittest import IsolatedAsyncioTestCase

from ringfold import Client, Event, connect

CUSTOMERS = [f"customer-{number}" for number in range(24)]
EVENTS_EACH = 12


class Failover(IsolatedAsyncioTestCase):
    async def test_no_error_surfaces_when_a_node_hangs_or_dies(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        pids: dict[str, int] = json.loads(os.environ["PIDS_BY_ADDRESS"])
        for failure in (signal.SIGSTOP, signal.SIGKILL):
            # The node that fails is the only one that the client was given, and serves its subscription.
            address, pid = pids.popitem()
            async with asyncio.timeout(90), connect(address, timeout=30) as client:
                await self.work_through(client, pid, failure)
            if failure == signal.SIGSTOP:
                os.kill(pid, signal.SIGCONT)

    async def work_through(self, client: Client, pid: int, failure: signal.Signals) -> None:
        followed: dict[str, list[int]] = {f"{failure.name}-{name}": [] for name in CUSTOMERS}
        batches = client.subscribe(start="beginning", event_types=[failure.name])
        while not (await anext(batches)).caught_up:
            pass

        async def work(customer_id: str) -> None:
            for number in range(EVENTS_EACH):
                if number == 4 and customer_id.endswith(CUSTOMERS[0]):
                    os.kill(pid, failure)
                await client.append(customer_id, Event(failure.name, number), aggregate="activity")
                found = await client.get(customer_id, aggregate="activity")
                self.assertEqual(found and found.revision, number)

        async def follow() -> None:
            async for batch in batches:
                self.assertFalse(batch.caught_up)
                for event in batch.events:
                    followed[event.customer_id].append(event.data)
                if all(EVENTS_EACH - 1 in numbers for numbers in followed.values()):
                    return

        await asyncio.gather(follow(), *map(work, followed))
        self.assertEqual(list(followed.values()), [list(range(EVENTS_EACH))] * len(CUSTOMERS))
