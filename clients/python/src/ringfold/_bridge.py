"""Runs an asyncio client for blocking callers, on an event loop in a background thread.

All blocking clients of a process share the loop, because grpcio logs errors when several loops use it.
The loop never stops, so a call that races with `close` ends as it does in the asyncio client.
"""

import asyncio
import os
import sys
import threading
import weakref
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine, Generator
from functools import partial
from queue import SimpleQueue
from typing import Any, TypeVar

from . import _fork as fork
from ._client import Client
from ._errors import RingfoldError, invalid

_Result = TypeVar("_Result")
_Job = Callable[[], Awaitable[_Result]]
_Work = Callable[[], Coroutine[Any, Any, object]]
# A waiting caller receives callbacks to run, and then the job's result or failure. Unlike a Future, this
# queue has no lock that a KeyboardInterrupt could leave held.
Inbox = SimpleQueue[Callable[[], object] | tuple[Any, BaseException | None]]


class _LoopThread(threading.Thread):
    current: "_LoopThread | None" = None
    lock = threading.RLock()

    def __init__(self) -> None:
        super().__init__(name="ringfold", daemon=True)
        _refuse_green_threads()
        self._loop = asyncio.new_event_loop()
        self._tasks: dict[_Work, asyncio.Task[object]] = {}
        self.start()

    def run(self) -> None:
        self._loop.run_forever()

    def is_running(self) -> bool:
        """The thread does not exist in a forked process, and Python freezes it at the very end."""
        return self is _LoopThread.current and not fork.has_inherited_channels() and not sys.is_finalizing()

    def spawn(self, job: _Work) -> None:
        """It does not wait, so finalizers may call it."""
        if self.is_running():
            self.begin(job)

    def begin(self, job: _Work) -> None:
        """As `spawn`, for a caller that knows that the thread is running."""
        self._loop.call_soon_threadsafe(self._create_task, job)

    def cancel(self, job: _Work) -> None:
        if self.is_running():
            self._loop.call_soon_threadsafe(lambda: job in self._tasks and self._tasks[job].cancel())

    def _create_task(self, job: _Work) -> None:
        self._tasks[job] = task = self._loop.create_task(job())
        task.add_done_callback(lambda _: self._tasks.pop(job))


class Bridge:
    """It starts nothing before the first call, so a forked process can use an inherited one until then."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._thread: _LoopThread | None = None
        self._may_start = True

    def run(self, job: _Job[_Result], inbox: Inbox | None = None) -> _Result:
        """Waits for the job. An exception in this thread, such as KeyboardInterrupt, cancels it."""
        thread, messages = self._started(), inbox or Inbox()

        async def work() -> None:
            try:
                messages.put((await job(), None))
            except BaseException as error:
                messages.put((None, error))

        try:
            thread.begin(work)
            while callable(message := messages.get()):
                message()
                fork.check_not_forked()
        except BaseException:
            thread.cancel(work)
            raise
        result: _Result
        result, failure = message
        if failure is not None:
            raise failure
        return result

    def iterate(self, items: AsyncGenerator[_Result, None], step: int) -> Generator[_Result, None, None]:
        """Fetches `step` items at a time. Closing or dropping the generator closes `items`."""

        async def fetch(ready: list[_Result]) -> Exception | None:
            try:
                while len(ready) < step:
                    ready.append(await anext(items))
            except Exception as end:
                return end
            return None

        def generate() -> Generator[Any, None, None]:
            try:
                yield
                end = None
                while end is None:
                    ready: list[_Result] = []
                    end = self.run(partial(fetch, ready))
                    yield from ready
            except GeneratorExit:
                thread.spawn(items.aclose)
                raise
            if not isinstance(end, StopAsyncIteration):
                raise end

        thread, generator = self._started(), generate()
        # A generator that has not begun would not notice its `close`.
        next(generator)
        return generator

    def close(self) -> None:
        with _LoopThread.lock:
            self._may_start = False
        # After a fork, the connections belong to the parent.
        if self._thread is not None and self._thread.is_running():
            self.run(partial(_close, self._client))

    def _started(self) -> _LoopThread:
        if self._thread is None:
            fork.check_not_forked()
            with _LoopThread.lock:
                if self._may_start and not sys.is_finalizing():
                    # Another thread may fork before the client has made its first channel.
                    fork.track(self._client)
                    self._thread = _LoopThread.current = _LoopThread.current or _LoopThread()
                    self._may_start = False
                    dropped = weakref.finalize(self, self._thread.spawn, partial(_close, self._client))
                    # The program's own exit handlers may still make calls.
                    dropped.atexit = False  # type: ignore[misc, unused-ignore]
        if self._thread is None or not self._thread.is_running():
            fork.check_not_forked()
            raise RingfoldError("CLOSED", "the client is closed")
        if threading.get_ident() == self._thread.ident:
            raise invalid("this call would block the client's own thread; `decode` must not call the client")
        return self._thread


def in_caller(callback: Callable[[Any], _Result], inbox: Inbox) -> Callable[[Any], Awaitable[_Result]]:
    """Lets a job run `callback` in the thread that waits for it, which has the request and transaction."""

    def ask(argument: Any) -> Awaitable[_Result]:
        loop = asyncio.get_running_loop()
        answer: asyncio.Future[_Result] = loop.create_future()

        def settle(result: _Result) -> None:
            if not answer.cancelled():
                answer.set_result(result)

        inbox.put(lambda: loop.call_soon_threadsafe(settle, callback(argument)))
        return answer

    return ask


async def _close(client: Client) -> None:
    await client.close()
    fork.untrack(client)


def _refuse_green_threads() -> None:
    """grpcio's own thread would block all others if they shared one thread of the operating system."""
    probe = threading.Thread()
    probe.start()
    if probe.native_id == threading.get_native_id():
        raise RingfoldError(
            "INVALID_CONFIGURATION",
            "gevent or eventlet has replaced Python's threads, and gRPC would hang. "
            "Use real threads, such as gunicorn's `--worker-class gthread`",
        )


def _after_fork_in_child() -> None:
    _LoopThread.current, _LoopThread.lock = None, threading.RLock()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork_in_child)
