"""The standard input of a node that uses the stdio transport. Each delivery is one line of it."""

import errno
import io
import os
import posix
from collections.abc import Callable, Sequence
from typing import Any, NoReturn

from . import steps, streams

IS_SIMULATED = os.environ.get('TOUCHSTONE_TRANSPORT') == 'stdio'

# Whether the program has read its input, or waited for it.
is_used = False
# Waits until there may be input. An executor job replaces it, so that the event loop keeps running meanwhile.
wait: Callable[[], None] = lambda: steps.idle(None)  # noqa: E731

_unread = bytearray()


def start() -> None:
    # The real descriptor is the null device. All incarnations of a process share its flags.
    os.set_blocking(0, True)


def is_stdin(file: Any) -> bool:
    """Returns whether a descriptor, a file object or a path is the simulated input."""
    return IS_SIMULATED and streams.stream_of(file) == streams.STDIN


def is_readable() -> bool:
    global is_used
    is_used = True
    while steps.deliveries:
        _unread.extend(steps.deliveries.popleft()[1])
    return bool(_unread)


def wait_until_readable(until_ns: int | None) -> bool:
    """Returns False at the deadline. Even if that has passed, the simulator may hand over a delivery first."""
    while not is_readable():
        steps.idle(until_ns)
        if until_ns is not None and steps.monotonic_ns >= until_ns:
            break
    return is_readable()


def take(size: int) -> bytes:
    """Returns input that has already arrived."""
    data = bytes(_unread[:size])
    del _unread[:size]
    return data


def read(fd: int, size: int) -> bytes:
    """Replaces `os.read`."""
    if not is_stdin(fd):
        return posix.read(fd, size)
    if not (is_readable() or os.get_blocking(fd) or wait_until_readable(steps.monotonic_ns)):
        raise BlockingIOError(errno.EAGAIN, os.strerror(errno.EAGAIN))
    while not is_readable():
        wait()
    return take(size)


def readv(fd: int, buffers: Sequence[Any]) -> int:
    """Replaces `os.readv`."""
    if not is_stdin(fd):
        return posix.readv(fd, buffers)
    views = [memoryview(buffer).cast('B') for buffer in buffers]
    data = io.BytesIO(read(fd, sum(map(len, views))))
    return sum(data.readinto(view) for view in views)


class RawInput(io.FileIO):
    """The lowest layer of `sys.stdin`. Python's own buffers sit on top of it."""

    def seekable(self) -> bool:
        return False

    def read(self, size: int | None = -1, /) -> Any:
        if size is None or size < 0:
            return self.readall()
        try:
            return read(self.fileno(), size)
        except BlockingIOError:
            return None

    def readinto(self, buffer: Any, /) -> Any:
        view = memoryview(buffer).cast('B')
        data = self.read(len(view))
        if data is None:
            return None
        view[: len(data)] = data
        return len(data)

    def readall(self) -> Any:
        return _refuse_reading_to_end() if os.get_blocking(self.fileno()) else self.read(1 << 30)

    def close(self) -> None:
        if not self.closed and self.closefd:
            streams.bind(self.fileno(), None)
        super().close()


def _refuse_reading_to_end() -> NoReturn:
    steps.refuse('waits for the end of stdin', 'stdin stays open during the run, so read it line by line')
