"""With a node that asks for client certificates; test/clients/python.process.test.ts starts it."""

import os
from dataclasses import replace
from pathlib import Path
from unittest import IsolatedAsyncioTestCase

from ringfold import RingfoldError, Tls, connect


def pem(name: str) -> bytes:
    return Path(os.environ["CERTIFICATES"], f"{name}.pem").read_bytes()


class Encryption(IsolatedAsyncioTestCase):
    async def test_connects_only_to_a_trusted_node(self) -> None:
        tls = Tls(
            certificate_authorities=pem("authority"), certificate=pem("client"), private_key=pem("client-key")
        )
        self.assertNotIn("PRIVATE", repr(tls))
        async with connect(os.environ["NODE_ADDRESS"], tls=tls) as client:
            self.assertIsNone(await client.get("ana"))
        distrust = replace(tls, certificate_authorities=pem("other-authority"))
        async with connect(os.environ["NODE_ADDRESS"], tls=distrust, timeout=0.3) as client:
            with self.assertRaisesRegex(RingfoldError, "UNAVAILABLE"):
                await client.get("ana")
