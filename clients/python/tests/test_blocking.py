"""Threads, with the node that test/clients/python-blocking.process.test.ts starts."""

import asyncio
import gc
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path
from typing import Any
from unittest import TestCase
from uuid import uuid4

from ringfold import Event, RingfoldError, connect_blocking

ADDRESS = os.environ["NODE_ADDRESS"]
# Subscriptions through this address never begin.
HOLDING_ADDRESS = os.environ["HOLDING_ADDRESS"]
THREADS = 16
PATIENCE_SECONDS = 60


def tagged(tag: str) -> Event:
    return Event("tagged", {"tag": tag})


def open_sockets() -> set[str]:
    targets = set()
    for link in Path("/proc/self/fd").iterdir():
        with suppress(FileNotFoundError):
            targets.add(os.readlink(link))
    return {target for target in targets if target.startswith("socket:")}


class Blocking(TestCase):
    def setUp(self) -> None:
        self.client = self.enterContext(connect_blocking(ADDRESS, timeout=PATIENCE_SECONDS))
        self.who = str(uuid4())

    def test_values_and_segments(self) -> None:
        self.client.append(self.who, tagged("x"))
        self.client.values.put(self.who, "cart", [1])
        self.assertEqual(self.client.values.all(self.who)["cart"].value, [1])
        self.client.identify(self.who, email=f"{self.who}@example.com")
        self.client.segments.define("tagged", {"did": "tagged"})
        self.assertIn(self.who, [member.person_id for member in self.client.segments.members("tagged")])

    def test_updates_from_many_threads_lose_nothing(self) -> None:
        def add(_: int) -> None:
            self.client.update(self.who, lambda state: tagged(f"t{len(state['tags']) if state else 0}"))

        with ThreadPoolExecutor(THREADS) as threads:
            list(threads.map(add, range(48)))
        tags = [event.data["tag"] for event in self.client.read(self.who)]
        self.assertEqual(tags, [f"t{n}" for n in range(48)])

    def test_decide_runs_in_the_calling_thread_and_may_call_the_client(self) -> None:
        deciders = []

        def decide(state: Any) -> Event:
            deciders.append(threading.current_thread())
            if state is None:
                self.client.append(self.who, tagged("rival"))
            return tagged("mine")

        self.client.update(self.who, decide)
        self.assertEqual(deciders, [threading.current_thread()] * 2)

    def test_a_failure_of_decide_ends_its_turn(self) -> None:
        with self.assertRaises(ZeroDivisionError):
            self.client.update(self.who, lambda _: tagged(str(1 / 0)), timeout=10 * PATIENCE_SECONDS)
        self.assertIsNotNone(self.client.update(self.who, lambda _: tagged("x")))

    def test_decode_cannot_block_or_end_the_thread_of_the_client(self) -> None:
        self.client.append(self.who, tagged("x"))
        with self.assertRaises(RingfoldError) as failure:
            self.client.get(self.who, decode=lambda _: self.client.get(self.who))
        self.assertIn("`decode` must not call the client", str(failure.exception.__cause__))
        with self.assertRaises(SystemExit):
            self.client.get(self.who, decode=sys.exit)
        self.assertIsNotNone(self.client.get(self.who))

    def test_a_thread_with_an_event_loop_may_call(self) -> None:
        async def main() -> None:
            self.client.append(self.who, tagged("x"))
            self.assertIsNotNone(self.client.get(self.who))

        asyncio.run(main())

    def test_iterators_cross_their_steps(self) -> None:
        self.client.append(self.who, [Event("untagged", {"tag": "x"})] * 100)
        self.client.append(self.who, [Event("untagged", {"tag": "x"})] * 100)
        for limit in 1, 100, 101, 200:
            revisions = [event.revision for event in self.client.read(self.who, limit=limit)]
            self.assertEqual(revisions, list(range(limit)))
        with self.assertRaisesRegex(RingfoldError, "INVALID_ARGUMENT"):
            list(self.client.find("no-such-index", "x"))

    def test_a_closed_or_dropped_subscription_holds_no_write(self) -> None:
        with connect_blocking(HOLDING_ADDRESS, discover=False) as client:
            client.get(self.who)
            with closing(client.subscribe(timeout=PATIENCE_SECONDS)):
                with self.assertRaisesRegex(RingfoldError, "waited for this client's subscription"):
                    client.append(self.who, tagged("x"), timeout=0.1)
            client.append(self.who, tagged("x"))
            dropped = client.subscribe(timeout=PATIENCE_SECONDS)
            with self.assertRaisesRegex(RingfoldError, "waited for this client's subscription"):
                client.append(self.who, tagged("x"), timeout=0.1)
            del dropped
            client.append(self.who, tagged("x"))

    def test_close_ends_the_calls_of_other_threads(self) -> None:
        calling = threading.Barrier(THREADS + 2)

        def call() -> None:
            calling.wait()
            while True:
                self.client.get(self.who)

        def follow() -> None:
            for batch in self.client.subscribe():
                if batch.caught_up:
                    calling.wait()

        with ThreadPoolExecutor(THREADS + 1) as threads:
            ends = [threads.submit(work) for work in [follow] + [call] * THREADS]
            calling.wait()
            self.client.get(self.who)
            self.client.close()
            self.assertEqual({str(end.exception()) for end in ends}, {"CLOSED: the client is closed"})

    def test_an_unused_client_closes(self) -> None:
        self.client.close()
        self.assertRaisesRegex(RingfoldError, "CLOSED", self.client.get, self.who)

    def test_ctrl_c_ends_a_call_and_leaves_the_client_usable(self) -> None:
        signal.signal(signal.SIGALRM, signal.default_int_handler)
        with connect_blocking(HOLDING_ADDRESS, discover=False) as client:
            batches = client.subscribe(timeout=PATIENCE_SECONDS)
            with self.assertRaises(KeyboardInterrupt):
                signal.setitimer(signal.ITIMER_REAL, 0.2)
                next(batches)
            client.append(self.who, tagged("x"))

    def test_a_dropped_client_closes_its_connection(self) -> None:
        self.client.get(self.who)
        others = open_sockets()
        client = connect_blocking(ADDRESS)
        client.get(self.who)
        own = open_sockets() - others
        self.assertTrue(own)
        del client
        deadline = time.monotonic() + PATIENCE_SECONDS
        while own & open_sockets():
            self.assertLess(time.monotonic(), deadline)
            # grpcio keeps a closed channel's socket until its ended calls are collected.
            gc.collect()
            time.sleep(0.01)

    def test_a_program_ends_without_close(self) -> None:
        program = f"""
import atexit, threading, ringfold
atexit.register(lambda: print(client.get("nobody")))
client = ringfold.connect_blocking("{ADDRESS}")
batches = client.subscribe()
next(batches)
threading.Thread(target=lambda: list(client.subscribe()), daemon=True).start()
"""
        ended = subprocess.run([sys.executable, "-c", program], capture_output=True, timeout=PATIENCE_SECONDS)
        self.assertEqual((ended.returncode, ended.stdout, ended.stderr), (0, b"None\n", b""))
