"""A failed segment, with the node that test/clients/python.process.test.ts starts."""

import os
from unittest import IsolatedAsyncioTestCase

from ringfold import Include, connect


class StaleSegments(IsolatedAsyncioTestCase):
    async def test_answers_name_a_stale_segment(self) -> None:
        async with connect(f"ringfold://{os.environ['NODE_ADDRESS']}", timeout=60) as client:
            names = await client.segments.of("ana")
            self.assertEqual((names, names.stale_segments), (["vip"], ["low"]))
            person = await client.person("ana", include=Include(segments=True))
            assert person is not None
            self.assertEqual((person.segments, person.stale_segments), (["vip"], ["low"]))
