"""The process as the program sees it: its ID, its signals, and the ways in which it can exit."""

import _thread
import os
import posix
import signal
from types import FrameType
from typing import NoReturn

from . import channel, patching, steps, tracebacks

# Virtual IDs are above the kernel's limit, so they never name a real process.
_FIRST_PID = 5_000_000
_pid = _FIRST_PID


def start(seed: int) -> None:
    global _pid
    _pid = _FIRST_PID + seed % 1_000_000
    signal.signal(steps.HANG_SIGNAL, _report_hang)


def replacements() -> patching.Replacements:
    in_os = patching.by_name(os, getpid=lambda: _pid, getppid=lambda: 1, kill=_kill, _exit=_exit, abort=_abort)
    return {**in_os, **patching.by_name(_thread, get_native_id=lambda: _pid)}


def _kill(pid: int, number: int) -> None:
    if pid == _pid:
        channel.flush()  # The signal may be fatal.
        signal.raise_signal(number)
    elif pid >= _FIRST_PID:
        posix.kill(pid, number)  # Raises ProcessLookupError, as for the ID in an earlier incarnation's lock file.
    else:
        steps.refuse('signals another process')


def _exit(status: int) -> NoReturn:
    steps.report_exit(status & 0xFF, f'os._exit({status}){tracebacks.locate_caller()}')


def _abort() -> NoReturn:
    steps.report_exit(128 + signal.SIGABRT, f'os.abort(){tracebacks.locate_caller()}')


def _report_hang(_number: int, frame: FrameType | None) -> None:
    stack = f'Stack (most recent call last):\n{tracebacks.format_stack(frame)}'
    posix.write(2, channel.unsent_output() + stack.encode(errors='replace'))
