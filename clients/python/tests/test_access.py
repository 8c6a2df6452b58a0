"""With a node that has accounts; test/clients/python.process.test.ts starts it."""

import asyncio
import json
import os
from unittest import IsolatedAsyncioTestCase

from ringfold import Event, RingfoldError, connect


class Access(IsolatedAsyncioTestCase):
    async def test_every_kind_of_call_carries_the_token(self) -> None:
        async with connect(f"ringfold://{os.environ['OPS_TOKEN']}@{os.environ['NODE_ADDRESS']}") as client:
            await client.append("ana", Event("tagged", {"tag": "vip"}))
            self.assertEqual([event.actor async for event in client.read("ana")], ["ops"])
            self.assertEqual([found.customer_id async for found in client.find("tag", "vip")], ["ana"])

    async def test_refusals_are_final_and_show_no_token(self) -> None:
        reader = os.environ["READER_TOKEN"]
        wrong = reader[:-8] + "A" * 8
        for token, code in {
            None: "UNAUTHENTICATED",
            wrong: "UNAUTHENTICATED",
            reader: "PERMISSION_DENIED",
        }.items():
            async with connect(os.environ["NODE_ADDRESS"], token=token) as client:
                with self.assertRaises(RingfoldError) as raised:
                    await client.append("ben", Event("registered"))
            self.assertEqual(raised.exception.code, code)
            self.assertNotRegex(str(raised.exception), f"gave up|{reader[:-8]}")

    async def test_only_a_chosen_replacement_needs_the_right_to_append(self) -> None:
        async with connect(os.environ["NODE_ADDRESS"], token=os.environ["OPS_TOKEN"]) as client:
            await client.append("cy", Event("note-added", {"text": "private"}))
        async with connect(os.environ["NODE_ADDRESS"], token=os.environ["ERASER_TOKEN"]) as client:
            with self.assertRaises(RingfoldError) as raised:
                await client.redact("cy", 0, "text", replacement="chosen")
            self.assertEqual(raised.exception.code, "PERMISSION_DENIED")
            self.assertFalse((await client.redact("cy", 0, "text")).repeated)

    async def test_a_revocation_surfaces_when_the_seed_is_gone(self) -> None:
        host, port = os.environ["NODE_ADDRESS"].split(":")
        writers: list[asyncio.StreamWriter] = []

        async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            writers.append(writer)
            while chunk := await reader.read(65536):
                writer.write(chunk)

        async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            answers, requests = await asyncio.open_connection(host, port)
            await asyncio.gather(copy(reader, requests), copy(answers, writer), return_exceptions=True)

        seed = await asyncio.start_server(relay, host, 0)
        address = f"{host}:{seed.sockets[0].getsockname()[1]}"
        async with connect(address, token=os.environ["LEAVER_TOKEN"]) as client:
            await client.get("ana")
            seed.close()
            for writer in writers:
                writer.close()
            await client.get("ana")
            revoking = await asyncio.create_subprocess_exec(
                *json.loads(os.environ["REVOKE_LEAVER"]),
                env={**os.environ, "RINGFOLD_TOKEN": os.environ["OPS_TOKEN"]},
                stdout=asyncio.subprocess.DEVNULL,
            )
            self.assertEqual(await revoking.wait(), 0)
            with self.assertRaises(RingfoldError) as raised:
                await client.get("ana")
        self.assertEqual(raised.exception.code, "UNAUTHENTICATED")
