"""A subscription behind a truncation, with the node that test/clients/python.process.test.ts starts."""

import os
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect


class Truncation(IsolatedAsyncioTestCase):
    async def test_error_offers_a_checkpoint_past_the_gap(self) -> None:
        async with connect(f"ringfold://{os.environ['NODE_ADDRESS']}", timeout=60) as client:

            async def catch_up(checkpoint: str | None) -> tuple[list[int], str]:
                revisions: list[int] = []
                async for batch in client.subscribe(checkpoint=checkpoint):
                    revisions += [event.revision for event in batch.events]
                    if batch.caught_up:
                        break
                return revisions, batch.checkpoint

            _, checkpoint = await catch_up(None)
            for count in (20, 10):
                events = [Event("measured", {"value": 1, "note": ""})] * count
                await client.append("ada", events, aggregate="meter")
            while len([event async for event in client.read("ada", aggregate="meter")]) > 10:
                pass
            with self.assertRaises(RingfoldError) as raised:
                await catch_up(checkpoint)
            revisions, _ = await catch_up(raised.exception.details["checkpoint"])
            self.assertEqual(revisions, list(range(20, 30)))
