"""Compiles each source file once for all incarnations, without writing to `__pycache__` folders."""

import gc
import marshal
import os
import posix
import tempfile
from importlib.machinery import SourceFileLoader
from types import CodeType

_compiled: dict[tuple[str, bytes], CodeType] = {}  # by path and source, so an edited file is compiled again
# An unnamed file in which an incarnation leaves what it has compiled for the server.
_handover: int


def install() -> None:
    global _handover
    with tempfile.TemporaryFile() as file:
        _handover = posix.dup(file.fileno())
    SourceFileLoader.source_to_code = lambda _self, source, path, *_, **__: compile_source(source, path)  # type: ignore


def compile_source(source: bytes, path: str) -> CodeType:
    code = _compiled.get((path, source))
    if code is None:
        code = compile(source, path, 'exec', dont_inherit=True)
        record = marshal.dumps((path, source, code))
        posix.write(_handover, len(record).to_bytes(4, 'big') + record)
    # Later garbage collections, and so finalizers, must run at the same moments whether or not the code was cached.
    gc.collect(0)
    return code


def collect() -> None:
    """Takes over what the last incarnation compiled."""
    size = posix.lseek(_handover, 0, os.SEEK_CUR)
    if size == 0:
        return
    records = memoryview(posix.pread(_handover, size, 0))
    posix.lseek(_handover, 0, os.SEEK_SET)
    while records:
        end = 4 + int.from_bytes(records[:4], 'big')
        path, source, code = marshal.loads(records[4:end])
        _compiled[path, source] = code
        records = records[end:]
