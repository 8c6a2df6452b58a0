"""With a node whose index `login` makes email addresses unique."""

import os
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect


class TakenKeys(IsolatedAsyncioTestCase):
    async def test_names_the_key_and_its_holder(self) -> None:
        event = Event("email-changed", {"email": "ana@example.com"})
        async with connect(os.environ["NODE_ADDRESS"]) as client:
            await client.append("ana", event)
            with self.assertRaises(RingfoldError) as raised:
                await client.append("bob", event)
        error = raised.exception
        self.assertEqual((error.code, error.retryable), ("KEY_TAKEN", False))
        self.assertEqual(dict(error.details), {"index": "login", "key": '"ana@example.com"', "holder": "ana"})
