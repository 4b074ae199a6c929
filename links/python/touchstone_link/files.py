"""File objects and directory listings on top of `disk`.

Only the lowest layer of a file object is replaced. Python's own buffers stay, so a crash loses unflushed data.
"""

import contextlib
import importlib
import io
import os
import posix
import shutil
import sys
import weakref
from collections.abc import Callable
from io import open as real_open
from typing import Any

from . import disk, patching, stdin

# The file objects that the interpreter would flush on a normal exit, by descriptor.
_unclosed: weakref.WeakValueDictionary[int, io.IOBase] = weakref.WeakValueDictionary()


class _RawFile(io.FileIO):
    def write(self, data: Any) -> int:
        return disk.write(self.fileno(), data) if self.writable() else super().write(data)

    def truncate(self, size: int | None = None) -> int:
        if not self.writable():
            return super().truncate(size)
        size = self.tell() if size is None else size
        disk.ftruncate(self.fileno(), size)
        return size

    def close(self) -> None:
        if not self.closed and self.closefd:
            disk.forget(self.fileno())
        super().close()


def _open(
    file: disk.Path | int,
    mode: str = 'r',
    buffering: int = -1,
    encoding: str | None = None,
    errors: str | None = None,
    newline: str | None = None,
    closefd: bool = True,
    opener: Callable[[str, int], int] | None = None,
) -> Any:
    is_writable = not set(mode).isdisjoint('wax+')
    is_input = stdin.is_stdin(file)
    if not (is_writable or is_input or opener or disk.is_simulated(file)):
        return real_open(file, mode, buffering, encoding, errors, newline, closefd)
    is_binary = 'b' in mode
    if is_binary and ('t' in mode or (encoding, errors, newline) != (None, None, None)):
        raise ValueError("binary mode doesn't take an encoding, errors or newline argument")
    if buffering == 0 and not is_binary:
        raise ValueError("can't have unbuffered text I/O")

    target = file if isinstance(file, int) else os.fspath(file)
    raw = (stdin.RawInput if is_input else _RawFile)(target, mode.replace('t', ''), closefd, opener or _open_descriptor)
    if buffering == 0:
        return raw
    buffer_class = io.BufferedRandom if '+' in mode else io.BufferedWriter if is_writable else io.BufferedReader
    result: Any = buffer_class(raw, buffering if buffering > 1 else io.DEFAULT_BUFFER_SIZE)
    if not is_binary:
        result = io.TextIOWrapper(result, encoding, errors, newline, line_buffering=buffering == 1)
        result.mode = mode
    _unclosed[raw.fileno()] = result
    return result


def _open_descriptor(path: str, flags: int) -> int:
    return disk.open_descriptor(path, flags, 0o666)


class _SortedEntries:
    """The result of `os.scandir`. The real order depends on the file system."""

    def __init__(self, path: Any = None) -> None:
        with posix.scandir(path) as entries:
            self._entries = iter(sorted(entries, key=lambda entry: entry.name))

    def __iter__(self) -> _SortedEntries:
        return self

    def __next__(self) -> os.DirEntry[str]:
        return next(self._entries)

    def __enter__(self) -> _SortedEntries:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._entries = iter([])


def replacements() -> patching.Replacements:
    listings = patching.by_name(
        os, listdir=lambda path=None: sorted(posix.listdir(path)), scandir=lambda path=None: _SortedEntries(path)
    )
    return {**listings, real_open: _open}


def adapt_standard_library() -> None:
    """Makes `pathlib`, `shutil` and `tempfile` use the replaced functions, which must already be in place."""
    temp_folder = os.environ.get('TMPDIR') or '/tmp'  # `tempfile` would find it by writing a file there.
    # `tempfile` keeps functions of `os` in classes and default arguments, so it has to be imported again.
    sys.modules.pop('tempfile', None)
    vars(importlib.import_module('tempfile')).update(_O_TMPFILE_WORKS=False, tempdir=temp_folder)
    vars(shutil).update(_USE_CP_SENDFILE=False, _USE_CP_COPY_FILE_RANGE=False, _HAS_FCOPYFILE=False)
    # `Path.copy` would copy in the kernel too.
    copying = vars(importlib.import_module('pathlib._os'))
    copying.update(_ficlone=None, _fcopyfile=None, _copy_file_range=None, _sendfile=None)


def replace_standard_streams() -> None:
    """Makes standard output and standard error go through `disk.write`, which turns them into frames."""
    streams = {
        name: _open(fd, 'w', buffering=1, encoding='utf-8', errors='backslashreplace', closefd=False)
        for fd, name in ((1, 'stdout'), (2, 'stderr'))
    }
    if stdin.IS_SIMULATED:
        streams['stdin'] = _open(0, encoding='utf-8', closefd=False)
        # As on a real pipe, a message that the program does not flush is not sent, except with `python -u`.
        if getattr(sys.stdout, 'write_through', False):
            streams['stdout'] = io.TextIOWrapper(_open(1, 'wb', 0, closefd=False), 'utf-8', write_through=True)
        else:
            streams['stdout'].reconfigure(line_buffering=False)
    for name, stream in streams.items():
        vars(sys).update({name: stream, f'__{name}__': stream})


def flush_all() -> None:
    for file in list(_unclosed.values()):
        with contextlib.suppress(OSError, ValueError):
            file.flush()
