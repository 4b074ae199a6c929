"""Tracks which descriptors refer to stdin, stdout and stderr, as the program duplicates, opens and closes them."""

import os
import re
from typing import Any

STDIN, STDOUT, STDERR = 0, 1, 2
NAMES = ('stdin', 'stdout', 'stderr')

_DEVICE = re.compile(r'/dev/(stdin|stdout|stderr)|/(?:dev|proc/self)/fd/(\d+)')

_by_descriptor = {fd: fd for fd in (STDIN, STDOUT, STDERR)}


def descriptor_of(file: Any) -> int:
    return file if isinstance(file, int) else int(file.fileno())


def stream_of(file: Any) -> int | None:
    """Returns the standard stream that a descriptor, a file object or a path such as /dev/stdin refers to, if any."""
    if not isinstance(file, (str, bytes, os.PathLike)):
        return _by_descriptor.get(descriptor_of(file))
    if device := _DEVICE.fullmatch(os.fsdecode(file)):
        return _by_descriptor.get(NAMES.index(device[1]) if device[1] else int(device[2]))
    return None


def bind(fd: int, stream: int | None) -> None:
    if stream is None:
        _by_descriptor.pop(fd, None)
    else:
        _by_descriptor[fd] = stream
