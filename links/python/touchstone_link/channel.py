"""Reads and writes the frames of the lockstep protocol."""

import enum
import io
import os
import posix
from typing import NoReturn

# More frames than this are written before the step ends, so that the simulator can stop a flood.
_MAX_QUEUED_FRAMES = 1000

_input: io.BufferedReader
_output: int
_queued: list[bytes] = []


class ExitStatus(enum.IntEnum):
    """Why an incarnation's process exited. Any other status means that it died without telling the simulator."""

    INCARNATION_ENDED = 101
    SIMULATOR_GONE = 102


def connect() -> None:
    global _input, _output
    _input = io.BufferedReader(io.FileIO(os.environ['TOUCHSTONE_SIM_IN']), 1 << 16)
    _output = posix.open(os.environ['TOUCHSTONE_SIM_OUT'], os.O_WRONLY)


def encode(line: bytes, payload: bytes = b'') -> bytes:
    return b'%b %d\n%b' % (line, len(payload), payload)


def queue(frame: bytes) -> None:
    """Adds one or more encoded frames to the current step."""
    _queued.append(frame)
    if len(_queued) > _MAX_QUEUED_FRAMES:
        flush()


def flush(last_frame: bytes = b'') -> None:
    """Writes the queued frames, followed by `last_frame`."""
    global _queued
    # The garbage collector can close a file, and so queue a frame, at any moment. That frame goes in the new list.
    frames, _queued = _queued, []
    frames.append(last_frame)
    data = b''.join(frames)
    try:
        while data:
            data = data[posix.write(_output, data) :]
    except BrokenPipeError:
        exit_process(ExitStatus.SIMULATOR_GONE)


def unsent_output() -> bytes:
    """Returns what the program has printed in the current step."""
    return b''.join(frame.partition(b'\n')[2] for frame in _queued if frame.startswith(b'log '))


def read() -> tuple[list[bytes], bytes]:
    """Waits for the next frame, and returns its words and its payload."""
    words = _input.readline().split()
    if not words:
        exit_process(ExitStatus.SIMULATOR_GONE)
    return words, _input.read(int(words.pop()))


def exit_process(status: ExitStatus) -> NoReturn:
    """Exits as a crash does: no `finally` block or exit handler runs, and no file buffer is written."""
    posix._exit(status)
