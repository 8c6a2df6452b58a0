"""A forked process inherits grpcio's state without its threads, so every call there would hang.

gRPC's own fork support does not cover `grpc.aio`. So a child can use gRPC only if the parent has not started
it, or if it has stopped again.
"""

import gc
import os
import re
import threading
import time
from contextlib import suppress
from glob import glob
from pathlib import Path
from weakref import WeakSet

from ._errors import RingfoldError

STOP_SECONDS_MAX = 1.0
_GRPC_THREAD = re.compile("_poll_wrapper|event_engine|grpc_|lifeguard")

_users: WeakSet[object] = WeakSet()
_may_be_running = False
_started_in = os.getpid()


def track(user: object) -> None:
    """`user` is a channel, or a client that is about to make one."""
    global _may_be_running, _started_in
    _started_in = os.getpid()
    _users.add(user)
    _may_be_running = True


def untrack(user: object) -> None:
    _users.discard(user)


def has_inherited_channels() -> bool:
    # It compares process ids, because a server written in C, such as uWSGI, forks without Python's hooks.
    return (_may_be_running or bool(_users)) and _started_in != os.getpid()


def check_not_forked() -> None:
    if has_inherited_channels():
        raise RingfoldError(
            "INVALID_CONFIGURATION",
            "this process was forked while a client was connected, and gRPC does not survive a fork. "
            "Make the first call after the fork, or close the client that made calls before it, "
            "and keep none of its unfinished iterators or errors. "
            "Or run gunicorn without --preload, uWSGI with --lazy-apps, and multiprocessing with 'spawn'",
        )


def _is_running() -> bool:
    """grpcio offers no way to ask. Only Linux shows the threads of its core."""
    names = [thread.name for thread in threading.enumerate()]
    for task in glob("/proc/self/task/*"):
        with suppress(OSError):
            names.append(Path(task, "comm").read_text(errors="replace"))
    return bool(_users) or any(map(_GRPC_THREAD.search, names))


def _before_fork() -> None:
    global _may_be_running
    if has_inherited_channels():
        return
    # grpcio begins to stop when its last object is collected, and finishes in the background.
    deadline = time.monotonic() + STOP_SECONDS_MAX
    while _may_be_running and _is_running():
        gc.collect()
        if _users or time.monotonic() > deadline:
            return
        time.sleep(0.005)
    _may_be_running = False


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork)
