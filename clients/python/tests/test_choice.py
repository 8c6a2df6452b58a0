"""The choice between the clusters that test/clients/python.process.test.ts starts."""

import asyncio
import json
import os
import socket
from contextlib import closing, suppress
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect

FIRST, SECOND, STRAY, EMPTY, FAR_EMPTY = os.environ["NODE_ADDRESSES"].split(",")
EVENT = Event("tagged", {"tag": "x"})


async def has(address: str, customer_id: str) -> bool:
    async with connect(address) as client:
        return await client.get(customer_id) is not None


class Port:
    """An address that one node after the other takes."""

    def __init__(self, node: str) -> None:
        self._node = node
        self._writers: list[asyncio.StreamWriter] = []

    def give_to(self, node: str) -> None:
        self._node = node
        for writer in self._writers:
            writer.close()

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        answers, requests = await asyncio.open_connection(*self._node.split(":"))
        self._writers.append(writer)
        await asyncio.gather(self._copy(reader, requests), self._copy(answers, writer))

    async def _copy(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer), suppress(ConnectionError):
            while chunk := await reader.read(65536):
                writer.write(chunk)


class Choice(IsolatedAsyncioTestCase):
    async def test_most_addresses_decide(self) -> None:
        for _ in range(10):
            async with connect(f"{STRAY},{FIRST},{SECOND}") as client:
                await client.append("most", EVENT)
        self.assertEqual([await has(FIRST, "most"), await has(STRAY, "most")], [True, False])

    async def test_a_tie_is_refused(self) -> None:
        async with connect(f"{STRAY},{FIRST}") as client:
            with self.assertRaisesRegex(RingfoldError, f"INVALID_CONFIGURATION.*clusters.*at {STRAY}"):
                await client.append("tie", EVENT)

    async def test_a_hung_address_costs_little(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as hung:
            async with connect(f"127.0.0.1:{hung.getsockname()[1]},{FIRST}", timeout=3) as client:
                await client.append("hung", EVENT)

    async def test_an_empty_store_is_refused_until_it_is_restored(self) -> None:
        port = Port(FIRST)
        with closing(await asyncio.start_server(port.serve, "127.0.0.1", 0)) as server:
            async with connect(f"127.0.0.1:{server.sockets[0].getsockname()[1]}?discover=false") as client:
                await client.append("moved", EVENT)
                port.give_to(EMPTY)
                with self.assertLogs("ringfold"), self.assertRaisesRegex(RingfoldError, "as its origin"):
                    await client.append("moved", EVENT, timeout=2)
                command = json.loads(os.environ["RESTORE_FIRST_INTO_EMPTY"])
                restore = await asyncio.create_subprocess_exec(*command, stdout=asyncio.subprocess.DEVNULL)
                self.assertEqual(await restore.wait(), 0)
                await client.append("moved", EVENT)
        self.assertTrue(await has(EMPTY, "moved"))

    async def test_an_empty_store_on_another_machine_is_no_lasting_refusal(self) -> None:
        port = Port(FIRST)
        with closing(await asyncio.start_server(port.serve, "127.0.0.1", 0)) as server:
            async with connect(f"127.0.0.1:{server.sockets[0].getsockname()[1]}?discover=false") as client:
                await client.append("far", EVENT)
                port.give_to(FAR_EMPTY)
                with self.assertRaisesRegex(RingfoldError, "^UNAVAILABLE: .*another cluster"):
                    await client.get("far", timeout=3)
                port.give_to(FIRST)
                self.assertIsNotNone(await client.get("far"))
