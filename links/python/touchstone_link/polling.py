"""`select`, `poll` and `selectors`. A program can wait only for the descriptors of the stdio transport."""

import math
import os
import select
import selectors
from typing import Any

from . import clocks, patching, stdin, steps, streams
from .refusals import refusal

_ACTION = 'waits for a file descriptor'


def is_output(file: Any) -> bool:
    """Returns whether this is stdout or stderr of a stdio node. Both can always be written."""
    return stdin.IS_SIMULATED and streams.stream_of(file) in (streams.STDOUT, streams.STDERR)


def _select(readers: Any, writers: Any, errors: Any, timeout: float | None = None) -> tuple[list[Any], ...]:
    readers, writers, errors = list(readers), list(writers), list(errors)
    is_simulated = (
        all(map(stdin.is_stdin, readers))
        and all(map(is_output, writers))
        and all(stdin.is_stdin(file) or is_output(file) for file in errors)
    )
    if not is_simulated or (timeout is None and not readers and not writers):
        steps.refuse(_ACTION, may_want_stdin=True)
    if timeout is not None and timeout < 0:
        raise ValueError('timeout must be non-negative')
    if writers:
        timeout = 0
    if not readers:
        clocks.sleep(timeout or 0)
        return [], writers, []
    deadline = None if timeout is None else steps.monotonic_ns + math.ceil(timeout * 1e9)
    return readers if stdin.wait_until_readable(deadline) else [], writers, []


class _Poll:
    """The result of `select.poll()`."""

    def __init__(self) -> None:
        self._masks: dict[int, int] = {}

    def register(self, file: Any, mask: int = select.POLLIN | select.POLLPRI | select.POLLOUT) -> None:
        self._masks[streams.descriptor_of(file)] = mask

    modify = register

    def unregister(self, file: Any) -> None:
        del self._masks[streams.descriptor_of(file)]

    def poll(self, timeout_ms: float | None = None) -> list[tuple[int, int]]:
        readers = [fd for fd, mask in self._masks.items() if mask & select.POLLIN and not is_output(fd)]
        writers = [fd for fd, mask in self._masks.items() if mask & select.POLLOUT and not stdin.is_stdin(fd)]
        timeout = None if timeout_ms is None or timeout_ms < 0 else timeout_ms / 1000
        readable, writable, _ = _select(readers, writers, [], timeout)
        return [(fd, select.POLLIN) for fd in readable] + [(fd, select.POLLOUT) for fd in writable]


def replacements() -> patching.Replacements:
    in_kernel = refusal('uses select.epoll or select.kqueue', 'selectors.DefaultSelector is simulated')
    waits = patching.by_name(select, select=_select, poll=lambda: _Poll(), epoll=in_kernel, kqueue=in_kernel)
    reads = patching.by_name(os, read=stdin.read, readv=stdin.readv, readinto=lambda fd, data: stdin.readv(fd, [data]))
    return {**waits, **reads} if stdin.IS_SIMULATED else waits


def patch_selectors() -> None:
    """Makes every selector class the one that calls `select`."""
    selectors.SelectSelector._select = staticmethod(_select)  # type: ignore[attr-defined]
    names = ('DefaultSelector', 'PollSelector', 'EpollSelector', 'KqueueSelector')
    vars(selectors).update({name: selectors.SelectSelector for name in names if name in vars(selectors)})
