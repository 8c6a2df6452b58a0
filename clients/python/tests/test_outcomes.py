"""With a node that fails the writes of each customer as test/clients/python.process.test.ts has scripted."""

import os
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect

EVENT = Event("tagged", {"tag": "new"})


async def failure_of(customer_id: str) -> RingfoldError:
    async with connect(os.environ["NODE_ADDRESS"]) as client:
        await client.get(customer_id)
        try:
            await client.append(customer_id, EVENT, timeout=1)
        except RingfoldError as error:
            return error
    raise AssertionError("the append has succeeded")


class Outcomes(IsolatedAsyncioTestCase):
    async def test_no_refusal_denies_an_append_whose_answer_was_lost(self) -> None:
        for customer_id in ("lost-then-moved", "lost-then-refused"):
            error = await failure_of(customer_id)
            self.assertEqual((error.code, error.details["outcome"]), ("UNAVAILABLE", "unknown"))
            self.assertNotIn("nothing was", error.message)
            async with connect(os.environ["NODE_ADDRESS"]) as client:
                again = await client.append(customer_id, EVENT, append_id=error.details["appendId"])
            self.assertTrue(again.repeated)

    async def test_an_attempt_that_the_timeout_ends_has_an_unknown_outcome(self) -> None:
        error = await failure_of("moved-then-silent")
        self.assertEqual((error.code, error.details["outcome"]), ("DEADLINE_EXCEEDED", "unknown"))

    async def test_a_refusal_stands_if_no_attempt_can_have_run(self) -> None:
        error = await failure_of("electing-then-moved")
        self.assertEqual((error.code, error.details), ("NOT_OWNER", {}))

    async def test_a_conflict_stands_once_the_stream_is_past_the_expected_revision(self) -> None:
        self.assertEqual((await failure_of("lost-then-overtaken")).code, "REVISION_CONFLICT")

    async def test_an_update_that_times_out_in_its_append_has_an_unknown_outcome(self) -> None:
        async with connect(os.environ["NODE_ADDRESS"]) as client:
            await client.get("silent")
            with self.assertRaisesRegex(RingfoldError, "Do not call update again") as raised:
                await client.update("silent", lambda _: EVENT, timeout=1)
        self.assertEqual(raised.exception.details["outcome"], "unknown")

    async def test_a_value_takes_the_append_id_of_its_error(self) -> None:
        async with connect(os.environ["NODE_ADDRESS"]) as client:
            with self.assertRaises(RingfoldError) as raised:
                await client.values.put("lost-value", "cart", 1)
            append_id = raised.exception.details["appendId"]
            again = await client.values.put("lost-value", "cart", 1, expected="absent", append_id=append_id)
        self.assertGreater(again, 0)
