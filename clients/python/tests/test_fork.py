"""Forked processes, with the node that test/clients/python.process.test.ts starts."""

import asyncio
import multiprocessing
import os
from unittest import TestCase

from ringfold import Client, RingfoldError, connect

ADDRESS = os.environ["NODE_ADDRESS"]
inherited: list[Client] = []


async def look_up() -> str:
    try:
        async with inherited[0] if inherited else connect(ADDRESS) as client:
            return f"found {await client.get('nobody')}"
    except RingfoldError as error:
        return str(error)


def look_up_in_new_loop() -> str:
    return asyncio.run(look_up())


def look_up_in_child() -> str:
    with multiprocessing.get_context("fork").Pool(1) as pool:
        return pool.apply(look_up_in_new_loop)


class Fork(TestCase):
    def test_a_child_connects_after_the_parent_has_closed_its_client(self) -> None:
        self.assertEqual(look_up_in_new_loop(), "found None")
        self.assertEqual(look_up_in_child(), "found None")

    def test_a_child_of_a_connected_parent_names_the_fork(self) -> None:
        async def parent() -> None:
            async with connect(ADDRESS) as client:
                await client.get("nobody")
                self.assertRegex(look_up_in_child(), "INVALID_CONFIGURATION: .*forked.*spawn")
                inherited.append(client)
                try:
                    self.assertRegex(look_up_in_child(), "INVALID_CONFIGURATION: .*forked.*spawn")
                finally:
                    inherited.clear()
                self.assertIsNone(await client.get("nobody"))

        asyncio.run(parent())
