"""Forks, with the node that test/clients/python-blocking.process.test.ts starts."""

import subprocess
import sys
from unittest import TestCase

# Each case is a program of its own, because its child has to end as a worker does, with Python's cleanup.
PRELUDE = """
import os, sys, ringfold

def connect():
    return ringfold.connect_blocking(os.environ["NODE_ADDRESS"])

def look_up(client):
    try:
        print(client.get("nobody"), flush=True)
    except ringfold.RingfoldError as error:
        print(error, flush=True)

def in_child(work):
    if (child := os.fork()) == 0:
        work()
        sys.exit()
    assert os.waitpid(child, 0)[1] == 0

client = connect()
"""
FORKED = "INVALID_CONFIGURATION: .*forked.*first call after the fork.*--preload.*\n"


def output_of(program: str) -> str:
    command = [sys.executable, "-W", "ignore::DeprecationWarning", "-c", PRELUDE + program]
    ended = subprocess.run(command, capture_output=True, text=True, timeout=60)
    assert ended.returncode == 0 and "Traceback" not in ended.stderr, ended.stderr
    return ended.stdout


class Fork(TestCase):
    def test_an_unused_client_works_in_children_and_parent(self) -> None:
        program = """
in_child(lambda: look_up(client))
in_child(lambda: look_up(client))
look_up(client)
"""
        self.assertEqual(output_of(program), "None\n" * 3)

    def test_an_unused_client_works_in_a_pool(self) -> None:
        program = """
import multiprocessing
def get(customer_id):
    return client.get(customer_id)
with multiprocessing.get_context("fork").Pool(2) as pool:
    print(pool.map(get, ["nobody"] * 4))
"""
        self.assertEqual(output_of(program), "[None, None, None, None]\n")

    def test_a_client_that_was_closed_before_the_fork_does_no_harm(self) -> None:
        program = """
# gRPC stops in the background, and a fork often comes before that.
for _ in range(20):
    with connect() as check:
        check.get("nobody")
    in_child(lambda: (look_up(client), look_up(check), check.close()))
look_up(client)
"""
        self.assertEqual(output_of(program), "None\nCLOSED: the client is closed\n" * 20 + "None\n")

    def test_a_used_client_names_the_fork_and_the_parent_goes_on(self) -> None:
        program = """
batches = client.subscribe()
next(batches)
in_child(lambda: (look_up(client), look_up(connect()), batches.close(), client.close()))
client.append("forked", ringfold.Event("tagged", {"tag": "x"}))
print(next(event.customer_id for batch in batches for event in batch.events))
"""
        self.assertRegex(output_of(program), f"^{FORKED}{FORKED}forked\n$")

    def test_a_fork_without_the_hooks_of_python_is_named(self) -> None:
        program = """
import ctypes
with connect() as check:
    look_up(check)
if (child := ctypes.PyDLL(None).fork()) == 0:
    look_up(client)
    os._exit(0)
os.waitpid(child, 0)
"""
        self.assertRegex(output_of(program), f"^None\n{FORKED}$")
