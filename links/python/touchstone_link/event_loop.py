"""An asyncio event loop that waits for the simulator instead of for sockets."""

import asyncio
import collections
import concurrent.futures
import heapq
import itertools
import math
import signal
from collections.abc import Callable
from contextvars import Context
from typing import Any

from . import clocks, pipes, polling, stdin, steps, tracebacks
from .refusals import refusal

# A task that polls with `sleep(0)` keeps the loop busy forever. Therefore this many iterations take one tick.
_ITERATIONS_PER_TICK = 100
# asyncio's own limit on a single wait. It makes `sleep(math.inf)` work.
_MAX_WAIT_NS = 24 * 3600 * 10**9

# Called when `steps.deliveries` is not empty. The `nats` stand-in sets it.
on_delivery: Callable[[], None] | None = None


_hashes = itertools.count()


def _reproducible_hash(future: Future | Task) -> int:
    """`asyncio.wait` and `as_completed` keep futures in sets, whose order would otherwise depend on addresses."""
    if future._hash is None:
        future._hash = next(_hashes)
    return future._hash


class Future(asyncio.Future[Any]):
    _hash: int | None = None
    __hash__ = _reproducible_hash


class Task(asyncio.Task[Any]):
    _hash: int | None = None
    __hash__ = _reproducible_hash


class _JobAbandoned(BaseException):
    """Unwinds an executor job that waits for stdin when the loop ends. Its cause, if any, has ended the loop."""


class VirtualEventLoop(asyncio.BaseEventLoop):
    # Inherited from BaseEventLoop.
    _ready: collections.deque[asyncio.Handle]
    _stopping: bool
    _check_closed: Callable[[], None]

    def __init__(self, selector: object = None) -> None:
        super().__init__()
        # asyncio's heap would reorder timers that are due at the same time, so this one has a sequence number.
        self._timers: list[tuple[float, int, asyncio.TimerHandle]] = []
        self._sequence = itertools.count()
        self._busy_iterations = 0
        self._stdin_reader: asyncio.Handle | None = None
        self._is_job_reading = False
        self._abandoned_job: asyncio.Future[Any] | None = None

    def time(self) -> float:
        return clocks.monotonic_ns() / 1e9

    def create_future(self) -> asyncio.Future[Any]:
        return Future(loop=self)

    def call_at(
        self, when: float, callback: Callable[..., object], *args: object, context: Context | None = None
    ) -> asyncio.TimerHandle:
        self._check_closed()
        timer = asyncio.TimerHandle(when, callback, args, self, context)
        heapq.heappush(self._timers, (float(when), next(self._sequence), timer))
        return timer

    def _run_once(self) -> None:
        """Runs one iteration, in asyncio's order: waits for input, then runs the callbacks and timers that are due."""
        ready, timers = self._ready, self._timers
        while timers and timers[0][2].cancelled():
            heapq.heappop(timers)

        now = steps.monotonic_ns
        next_timer = math.ceil(min(timers[0][0] * 1e9, now + _MAX_WAIT_NS)) if timers else None
        if not (ready or self._stopping or self._has_input() or (next_timer is not None and next_timer <= now)):
            self._wait(next_timer)
        elif self._busy_iterations < _ITERATIONS_PER_TICK:
            self._busy_iterations += 1
        else:
            self._wait(now + clocks.TICK_NS)

        if self._stdin_reader is not None and stdin.is_readable():
            ready.append(self._stdin_reader)
        while timers and timers[0][0] * 1e9 <= steps.monotonic_ns:
            ready.append(heapq.heappop(timers)[2])
        for _ in range(len(ready)):
            if not ready:  # A job that waited for stdin has run the rest.
                break
            handle = ready.popleft()
            if not handle._cancelled:
                handle._run()

    def _has_input(self) -> bool:
        return self._stdin_reader is not None and stdin.is_readable()

    def _wait(self, until_ns: int | None) -> None:
        if self._abandoned_job is not None and not self._abandoned_job.done():
            steps.refuse('stops and restarts its event loop while an executor job reads stdin')
        self._busy_iterations = 0
        steps.idle(until_ns)
        if steps.deliveries and on_delivery is not None:
            on_delivery()

    def _write_to_self(self) -> None:
        """Does nothing. In a real loop, another thread calls this to interrupt the wait."""

    def run_in_executor(self, executor: object, func: Callable[..., object], *args: object) -> asyncio.Future[Any]:
        """Runs the job on the loop, in the next iteration. Nothing else runs until it returns or waits for stdin."""
        if executor is not None and not isinstance(executor, concurrent.futures.ThreadPoolExecutor):
            steps.refuse(f'runs a job in a {type(executor).__name__}')
        future = self.create_future()
        self.call_soon(self._run_job, future, func, args, tracebacks.locate_caller())
        return future

    def _run_job(
        self, future: asyncio.Future[Any], job: Callable[..., object], args: tuple[object, ...], location: str
    ) -> None:
        if future.cancelled():
            return
        outer = tracebacks.job_location, stdin.wait
        tracebacks.job_location, stdin.wait = location, self._run_while_job_reads
        try:
            result = job(*args)
            if not future.cancelled():
                future.set_result(result)
        except _JobAbandoned as abandoned:
            self._abandoned_job = future
            if abandoned.__cause__ is not None:
                raise abandoned.__cause__ from None
        except BaseException as error:
            if self._is_job_reading and isinstance(error, RuntimeError) and 'reentrant call' in str(error):
                _refuse_second_reader()
            if not future.cancelled():
                future.set_exception(error)
        finally:
            tracebacks.job_location, stdin.wait = outer

    def _run_while_job_reads(self) -> None:
        """Runs an iteration inside the job's call, as the loop would run beside the job's thread."""
        if self._is_job_reading:
            _refuse_second_reader()
        if self._stopping:
            raise _JobAbandoned
        location, tracebacks.job_location = tracebacks.job_location, ''
        self._is_job_reading = True
        try:
            self._run_once()
        except BaseException as error:
            raise _JobAbandoned from error
        finally:
            self._is_job_reading = False
            tracebacks.job_location = location

    def add_reader(self, fd: Any, callback: Callable[..., object], *args: object) -> None:
        if not stdin.is_stdin(fd):
            steps.refuse('waits for a file descriptor', may_want_stdin=True)
        self.remove_reader(fd)
        self._stdin_reader = asyncio.Handle(callback, args, self)

    def remove_reader(self, fd: Any) -> bool:
        if self._stdin_reader is None or not stdin.is_stdin(fd):
            return False
        self._stdin_reader.cancel()
        self._stdin_reader = None
        return True

    async def connect_read_pipe(self, protocol_factory: Callable[[], Any], pipe: Any) -> tuple[Any, Any]:
        if not stdin.is_stdin(pipe):
            steps.refuse('waits for a file descriptor', may_want_stdin=True)
        protocol = protocol_factory()
        return pipes.ReadPipe(self, pipe, protocol), protocol

    async def connect_write_pipe(self, protocol_factory: Callable[[], Any], pipe: Any) -> tuple[Any, Any]:
        if not polling.is_output(pipe):
            steps.refuse('waits for a file descriptor', may_want_stdin=True)
        protocol = protocol_factory()
        return pipes.WritePipe(self, pipe, protocol), protocol

    def add_signal_handler(self, sig: int, callback: Callable[..., object], *args: object) -> None:
        # The simulator never signals a running node, but a node may signal itself.
        if sig != steps.HANG_SIGNAL:
            signal.signal(sig, lambda *_: self.call_soon(callback, *args))

    def remove_signal_handler(self, sig: int) -> bool:
        return sig != steps.HANG_SIGNAL and callable(signal.signal(sig, signal.SIG_DFL))

    create_connection = create_server = create_datagram_endpoint = refusal('opens a socket')
    create_unix_connection = create_unix_server = refusal('opens a socket')
    subprocess_exec = subprocess_shell = refusal('starts a process')
    add_writer = refusal('waits for a file descriptor')  # type: ignore[assignment]


def _refuse_second_reader() -> None:
    steps.refuse('reads stdin in two executor jobs at once', 'a timeout does not cancel a job, so keep awaiting it')


def install() -> None:
    """Makes every way of creating an event loop return a virtual one."""
    vars(asyncio.unix_events)['_UnixDefaultEventLoopPolicy']._loop_factory = VirtualEventLoop
    vars(asyncio.tasks)['Task'] = Task  # the class that `create_task` uses
    for module in asyncio, asyncio.unix_events:
        vars(module).update(
            {name: VirtualEventLoop for name in ('SelectorEventLoop', 'EventLoop') if name in vars(module)}
        )
