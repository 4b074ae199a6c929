"""Refuses whatever would escape the simulation."""

import _posixsubprocess
import _thread
import faulthandler
import importlib.util
import mmap
import os
import queue
import signal
import sys
import threading
import traceback
from collections.abc import Callable
from typing import Any, NoReturn

from . import clocks, disk, patching, stdin, steps, streams

_THREAD_ADVICE = (
    'to wait for stdin and for timers in one thread, use asyncio, or select with a timeout'
    if stdin.IS_SIMULATED
    else ''
)

_BYPASS_ADVICE = 'use open() or the functions in os'

_REFUSED_EVENTS = {
    '_thread.start_new_thread': 'starts a thread',
    'socket.__new__': 'opens a socket',
    'socket.getaddrinfo': 'looks up a host',
    'socket.gethostbyname': 'looks up a host',
    'socket.gethostbyaddr': 'looks up a host',
    'subprocess.Popen': 'starts a process',
    'os.exec': 'starts a process',
    'os.fork': 'starts a process',
    'os.forkpty': 'starts a process',
    'os.posix_spawn': 'starts a process',
    'os.system': 'starts a process',
    'os.killpg': 'signals a process group',
    'os.link': 'creates a hard link',
    'os.symlink': 'creates a symbolic link',
}

# Native code makes system calls that the link cannot see. These packages are refused if they are installed.
_NATIVE_PACKAGES = {
    'uvloop': 'the event loop uvloop',
    'gevent': 'the event loop gevent',
    'zmq': 'ZeroMQ sockets',
    'grpc': 'gRPC sockets',
    '_dbm': 'a dbm database',
    '_gdbm': 'a dbm database',
    'apsw': 'an SQLite database',
    'duckdb': 'a DuckDB database',
    'lmdb': 'an LMDB database',
    'plyvel': 'a LevelDB database',
    'rocksdb': 'a RocksDB database',
    'rocksdict': 'a RocksDB database',
}


def _check_import(name: str, *_: object) -> None:
    package = name.partition('.')[0]
    if package == 'nats':  # Every module of the stand-in is already loaded.
        steps.uses_nats = True
        steps.refuse(f'imports {name}', 'only the core API of nats-py is simulated')
    if package in _NATIVE_PACKAGES and (package in sys.modules or importlib.util.find_spec(package)):
        steps.refuse(f'uses {_NATIVE_PACKAGES[package]}')


def _check_open(path: Any, _mode: object, flags: int) -> None:
    if path in ('/dev/urandom', '/dev/random'):
        steps.refuse(f'reads {path}', 'os.urandom is simulated')
    stream = streams.stream_of(path) if stdin.IS_SIMULATED else None
    if stream in (streams.STDIN, streams.STDOUT) and _is_bypass(depth=3):
        steps.refuse(f'opens {streams.NAMES[stream]} through a low-level interface', _BYPASS_ADVICE)
    if flags & disk.WRITE_FLAGS:
        _require_link_as_caller(path)


def _check_change(path: Any, *_: object) -> None:
    _require_link_as_caller(path)


def _require_link_as_caller(path: Any) -> None:
    if _is_bypass(depth=4) and (not isinstance(path, int) or disk.is_simulated(path)):
        steps.refuse('changes a file through a low-level interface', _BYPASS_ADVICE)


def _is_bypass(depth: int) -> bool:
    """Whether a call avoids the replaced functions, for example through `io.FileIO` or `posix`."""
    return sys._getframe(depth).f_globals.get('__package__') != __package__


def _check_sqlite(_database: Any) -> None:
    # Even in memory, SQLite has its own clock and its own random numbers.
    steps.refuse('opens an SQLite database')


def _check_mmap(fd: int, _length: int, access: int, _offset: int) -> None:
    if fd != -1 and access not in (mmap.ACCESS_READ, mmap.ACCESS_COPY):
        steps.refuse('maps a file into memory')


def _check_attribute(_path: Any, name: Any, *_: object) -> None:
    # shutil.copy2 also sets the labels that a host with SELinux gives every file. No program keeps its state in those.
    if os.fsdecode(name).startswith('user.'):
        steps.refuse('sets an extended attribute')


def _check_temporary(_path: Any) -> None:
    """`multiprocessing` prepares its fork server in the temporary folder. A refusal of that write would mislead."""
    if any(frame.f_globals.get('__package__') == 'multiprocessing' for frame, _ in traceback.walk_stack(None)):
        steps.refuse('uses multiprocessing')


_CHECKED_EVENTS: dict[str, Callable[..., None]] = {
    'import': _check_import,
    'open': _check_open,
    'os.remove': _check_change,
    'os.rename': _check_change,
    'os.rmdir': _check_change,
    'os.setxattr': _check_attribute,
    'os.truncate': _check_change,
    'sqlite3.connect': _check_sqlite,
    'mmap.__new__': _check_mmap,
    'tempfile.mkdtemp': _check_temporary,
    'tempfile.mkstemp': _check_temporary,
}


def audit(event: str, args: tuple[Any, ...]) -> None:
    """An audit hook. See https://docs.python.org/3/library/audit_events.html."""
    if event in _CHECKED_EVENTS:
        _CHECKED_EVENTS[event](*args)
    elif event in _REFUSED_EVENTS:
        steps.refuse(_REFUSED_EVENTS[event])


def refusal(action: str, advice: str = '') -> Callable[..., Any]:
    """Returns a function that refuses any call."""

    def refuse(*_args: object, **_kwargs: object) -> NoReturn:
        steps.refuse(action, advice)

    return refuse


def _wait_for_thread(_condition: threading.Condition, timeout: float | None = None) -> bool:
    if timeout is None:
        steps.refuse('waits for another thread')
    clocks.sleep(max(timeout, 0))
    return False


def replacements() -> patching.Replacements:
    """Covers the calls that raise no audit event in some supported version of Python."""
    start_thread, set_alarm = refusal('starts a thread', _THREAD_ADVICE), refusal('sets a timer signal')
    copy_in_kernel, await_signal = refusal('copies between file descriptors'), refusal('waits for a signal')
    refused = {
        **patching.by_name(_thread, start_new_thread=start_thread, start_joinable_thread=start_thread),
        **patching.by_name(_posixsubprocess, fork_exec=refusal('starts a process')),
        **patching.by_name(signal, alarm=set_alarm, setitimer=set_alarm, pause=await_signal, sigtimedwait=await_signal),
        **patching.by_name(signal, sigwait=await_signal, sigwaitinfo=await_signal),
        **patching.by_name(faulthandler, dump_traceback_later=refusal('starts a watchdog thread')),
        **patching.by_name(os, sendfile=copy_in_kernel, copy_file_range=copy_in_kernel, splice=copy_in_kernel),
        **patching.by_name(os, timerfd_create=refusal('creates a kernel timer'), statx=refusal('calls os.statx')),
    }
    if importlib.util.find_spec('_interpreters'):
        # Another interpreter has its own modules, and so the real clocks and files.
        refused[importlib.import_module('_interpreters').create] = refusal('starts another interpreter')
    return refused


def patch_thread_waits() -> None:
    """Events, queues and futures all wait on a condition, which no other thread exists to notify."""
    threading.Condition.wait = _wait_for_thread  # type: ignore[method-assign, assignment]
    vars(queue)['SimpleQueue'] = vars(queue)['_PySimpleQueue']  # The native class would wait in real time.
