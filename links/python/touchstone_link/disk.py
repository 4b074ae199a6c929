"""Mirrors system calls on the data folder to the simulated disk.

The files are real, so reading needs no help. Each function here replaces the one of the same name in `os`: it makes
the real call and, if that succeeds, reports the change. Only syncs are never real. After a change, a file's
modification time is set from the virtual clock.
"""

import errno
import fcntl
import itertools
import os
import posix
import sys
from collections.abc import Iterable
from fcntl import fcntl as real_fcntl
from typing import Any, NamedTuple, NoReturn, Union
from urllib.parse import quote_from_bytes

from . import channel, patching, stdin, steps, streams

Path = Union[str, bytes, 'os.PathLike[str]', 'os.PathLike[bytes]']

WRITE_FLAGS = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
_SYNC_FLAGS = os.O_SYNC | os.O_DSYNC
_TMPFILE_FLAG = getattr(os, 'O_TMPFILE', 0) & ~os.O_DIRECTORY
_SYNC_COMMANDS = [getattr(fcntl, name) for name in ('F_FULLFSYNC', 'F_BARRIERFSYNC') if hasattr(fcntl, name)]
_DUPLICATE_COMMANDS = (fcntl.F_DUPFD, fcntl.F_DUPFD_CLOEXEC)
_OUTPUT_DEVICES = ('/dev/null', '/dev/tty')


class _OpenFile(NamedTuple):
    handle: int
    flags: int
    path: str


_data_folder = ''
_open_files: dict[int, _OpenFile] = {}  # by descriptor
_handles = itertools.count(1)
_sync_ids = itertools.count(1)


def start() -> None:
    global _data_folder
    _data_folder = os.path.realpath(os.environ['TOUCHSTONE_DATA_DIR'])


def is_simulated(file: Path | int) -> bool:
    """Returns whether a path or descriptor refers to the data folder or to something in it."""
    return file in _open_files if isinstance(file, int) else _frame_path(_resolve(file)) is not None


def _absolute(path: Path, dir_fd: int | None) -> str:
    base = _open_files[dir_fd].path if dir_fd in _open_files else ''
    return os.path.abspath(os.path.join(base, os.fsdecode(path)))


def _resolve(path: Path, dir_fd: int | None = None) -> str:
    absolute = _absolute(path, dir_fd)
    # The data folder contains no symbolic links, but the path to it may.
    return absolute if _is_within(absolute, _data_folder) else os.path.realpath(absolute)


def _is_within(path: str, folder: str) -> bool:
    return path == folder or path.startswith(folder + os.sep)


def _frame_path(resolved: str) -> bytes | None:
    """Returns a path as it is written in frames, or None if it is outside the data folder."""
    if not _is_within(resolved, _data_folder):
        return None
    relative = os.fsencode(resolved[len(_data_folder) + 1 :] or '.')
    return b'%2D' if relative == b'-' else quote_from_bytes(relative).encode()


def _require_simulated(verb: str, path: Path, dir_fd: int | None = None) -> bytes | None:
    """Like `_frame_path`, but refuses a file outside the data folder, because it would outlive crashes and runs."""
    name = _frame_path(_resolve(path, dir_fd))
    if name is None and os.fsdecode(path) not in _OUTPUT_DEVICES and not _is_called_by_logging():
        steps.refuse(f'{verb} {os.fsdecode(path)}', 'a node must keep its files in TOUCHSTONE_DATA_DIR')
    return name


def _is_called_by_logging() -> bool:
    """A log file is output and not state, so it may be anywhere."""
    frame = sys._getframe()
    while frame.f_globals.get('__package__') == __package__ and frame.f_back is not None:
        frame = frame.f_back
    return frame.f_globals.get('__package__') == 'logging'


def _report(line: bytes, payload: bytes = b'') -> None:
    channel.queue(channel.encode(line, payload))


def _fail_with_no_space() -> NoReturn:
    _report(b'nospace')
    raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))


def _require_space_for_entry(resolved: str) -> None:
    """Fails if the disk is full, unless the entry exists or its parent does not."""
    if not steps.is_disk_full or _frame_path(resolved) is None:
        return
    if not posix.access(resolved, os.F_OK) and posix.access(os.path.dirname(resolved), os.F_OK):
        _fail_with_no_space()


def _require_space_for_write(fd: int, data: Any, offset: int | None = None) -> None:
    if not steps.is_disk_full or fd not in _open_files:
        return
    count = memoryview(data).nbytes
    start = posix.lseek(fd, 0, os.SEEK_CUR) if offset is None else offset
    if count > 0 and (_open_files[fd].flags & os.O_APPEND or start + count > posix.fstat(fd).st_size):
        _fail_with_no_space()


def _touch(file: str | int) -> None:
    posix.utime(file, ns=(steps.wall_ns, steps.wall_ns))


def _touch_parent(resolved: str) -> None:
    _touch(os.path.dirname(resolved))


def utime(path: Path | int, times: Any = None, **options: Any) -> None:
    if times is None and 'ns' not in options and _has_virtual_times(path, options.get('dir_fd')):
        options['ns'] = (steps.wall_ns, steps.wall_ns)
    posix.utime(path, times, **options)


def _has_virtual_times(file: Path | int, dir_fd: int | None) -> bool:
    """Unlike `is_simulated`, this resolves no symbolic links, because that would call `stat` again."""
    if isinstance(file, int):
        return file in _open_files
    return _data_folder != '' and _is_within(_absolute(file, dir_fd), _data_folder)


def stat(path: Path | int, *, dir_fd: int | None = None, follow_symlinks: bool = True) -> os.stat_result:
    """The kernel sets a file's other times from the real clock, so they are reported as its modification time."""
    status = posix.stat(path, dir_fd=dir_fd, follow_symlinks=follow_symlinks)
    if not _has_virtual_times(path, dir_fd):
        return status
    parts: Any = status.__reduce__()
    fields, named = parts[1]
    for name in named.keys() & {'st_atime', 'st_ctime', 'st_birthtime'}:
        named[name] = status.st_mtime
    named.update(st_atime_ns=status.st_mtime_ns, st_ctime_ns=status.st_mtime_ns)
    construct: Any = os.stat_result
    virtual: os.stat_result = construct((*fields[:7], *[fields[8]] * 3), named)
    return virtual


def open_descriptor(path: Path, flags: int, mode: int = 0o777, *, dir_fd: int | None = None) -> int:
    if flags & _TMPFILE_FLAG:
        steps.refuse('opens a file with O_TMPFILE')
    if (stream := streams.stream_of(path)) is not None:
        fd = posix.open(os.devnull, os.O_RDWR | flags & os.O_NONBLOCK)
        streams.bind(fd, stream)
        return fd
    resolved = _resolve(path, dir_fd)
    name = _require_simulated('writes to', path, dir_fd) if flags & WRITE_FLAGS else _frame_path(resolved)
    is_new = name is not None and flags & os.O_CREAT and not posix.access(resolved, os.F_OK)
    if is_new:
        _require_space_for_entry(resolved)
    fd = posix.open(path, flags & ~_SYNC_FLAGS, mode, dir_fd=dir_fd)
    forget(fd)
    if name is not None:
        file = _open_files[fd] = _OpenFile(next(_handles), flags, resolved)
        _report(b'open %d %b' % (file.handle, name))
        if flags & os.O_TRUNC:
            _report(b'truncate %d 0' % file.handle)
        if is_new or flags & os.O_TRUNC:
            _touch(fd)
        if is_new:
            _touch_parent(resolved)
    return fd


def forget(fd: int) -> None:
    _open_files.pop(fd, None)
    streams.bind(fd, None)


def close(fd: int) -> None:
    forget(fd)
    posix.close(fd)


def dup(fd: int) -> int:
    return _share(fd, posix.dup(fd))


def dup2(fd: int, fd2: int, inheritable: bool = True) -> int:
    return _share(fd, posix.dup2(fd, fd2, inheritable))


def _share(fd: int, copy: int) -> int:
    if fd in _open_files:
        _open_files[copy] = _open_files[fd]
    else:
        _open_files.pop(copy, None)
    streams.bind(copy, streams.stream_of(fd))
    return copy


def write(fd: int, data: Any) -> int:
    file, stream = _open_files.get(fd), streams.stream_of(fd)
    if stream in (streams.STDOUT, streams.STDERR):
        text = bytes(memoryview(data))
        (steps.write_stdout if stream == streams.STDOUT and stdin.IS_SIMULATED else steps.log)(text)
        return len(text)
    _require_space_for_write(fd, data)
    count = posix.write(fd, data)
    if file is not None:
        _report_write(fd, posix.lseek(fd, 0, os.SEEK_CUR) - count, bytes(data)[:count])
    return count


def pwrite(fd: int, data: Any, offset: int) -> int:
    _require_space_for_write(fd, data, offset)
    count = posix.pwrite(fd, data, offset)
    if file := _open_files.get(fd):
        if file.flags & os.O_APPEND and sys.platform == 'linux':  # Linux ignores the offset.
            offset = posix.fstat(fd).st_size - count
        _report_write(fd, offset, bytes(data)[:count])
    return count


def pwritev(fd: int, buffers: Iterable[bytes], offset: int, flags: int = 0) -> int:
    if flags:
        steps.refuse('calls os.pwritev with flags')
    return pwrite(fd, b''.join(buffers), offset)


def _report_write(fd: int, offset: int, data: bytes) -> None:
    if data:
        file = _open_files[fd]
        _touch(fd)
        _report(b'write %d %d' % (file.handle, offset), data)
        if file.flags & _SYNC_FLAGS:
            _sync(file)


def ftruncate(fd: int, length: int) -> None:
    if steps.is_disk_full and fd in _open_files and length > posix.fstat(fd).st_size:
        _fail_with_no_space()
    posix.ftruncate(fd, length)
    if file := _open_files.get(fd):
        _touch(fd)
        _report(b'truncate %d %d' % (file.handle, length))


def truncate(path: Path | int, length: int) -> None:
    fd = dup(path) if isinstance(path, int) else open_descriptor(path, os.O_WRONLY)
    try:
        ftruncate(fd, length)
    finally:
        close(fd)


def posix_fallocate(fd: int, offset: int, length: int) -> None:
    if offset + length > posix.fstat(fd).st_size:
        ftruncate(fd, offset + length)


def fsync(fd: Any) -> None:
    descriptor = streams.descriptor_of(fd)
    if file := _open_files.get(descriptor):
        _sync(file)
    else:
        posix.fstat(descriptor)  # Raises if the descriptor is closed.


def sync() -> None:
    for folder, _, names in os.walk(_data_folder):
        for name in (*names, '.'):
            fd = open_descriptor(os.path.join(folder, name), os.O_RDONLY)
            _sync(_open_files[fd], reports_failure=False)
            close(fd)


def _sync(file: _OpenFile, *, reports_failure: bool = True) -> None:
    _report(b'sync %d %d' % (file.handle, next(_sync_ids)))
    if not steps.block_until_synced() and reports_failure:
        raise OSError(errno.EIO, os.strerror(errno.EIO))


def _fcntl(fd: Any, command: int, argument: Any = 0) -> Any:
    if command in _DUPLICATE_COMMANDS:
        return _share(streams.descriptor_of(fd), real_fcntl(fd, command, argument))
    if command not in _SYNC_COMMANDS:
        return real_fcntl(fd, command, argument)
    fsync(fd)
    return 0


def rename(src: Path, dst: Path, *, src_dir_fd: int | None = None, dst_dir_fd: int | None = None) -> None:
    old_name = _require_simulated('renames', src, src_dir_fd)
    new_name = _require_simulated('writes to', dst, dst_dir_fd)
    old_path, new_path = _resolve(src, src_dir_fd), _resolve(dst, dst_dir_fd)
    posix.rename(src, dst, src_dir_fd=src_dir_fd, dst_dir_fd=dst_dir_fd)
    if old_name is not None and new_name is not None and old_name != new_name:
        _report(b'rename %b %b' % (old_name, new_name))
        _touch_parent(old_path)
        _touch_parent(new_path)
        for fd, file in list(_open_files.items()):
            if _is_within(file.path, old_path):
                _open_files[fd] = file._replace(path=new_path + file.path[len(old_path) :])


def unlink(path: Path, *, dir_fd: int | None = None) -> None:
    name = _require_simulated('removes', path, dir_fd)
    posix.unlink(path, dir_fd=dir_fd)
    if name is not None:
        _report(b'remove ' + name)
        _touch_parent(_resolve(path, dir_fd))


def rmdir(path: Path, *, dir_fd: int | None = None) -> None:
    name = _require_simulated('removes', path, dir_fd)
    if name == b'.':
        steps.refuse('removes TOUCHSTONE_DATA_DIR itself')
    posix.rmdir(path, dir_fd=dir_fd)
    if name is not None:
        _report(b'remove ' + name)
        _touch_parent(_resolve(path, dir_fd))


def mkdir(path: Path, mode: int = 0o777, *, dir_fd: int | None = None) -> None:
    resolved = _resolve(path, dir_fd)
    _require_space_for_entry(resolved)
    posix.mkdir(path, mode, dir_fd=dir_fd)
    if name := _frame_path(resolved):
        _report(b'mkdir ' + name)
        _touch(resolved)
        _touch_parent(resolved)


def replacements() -> patching.Replacements:
    system_calls = patching.by_name(
        os,
        open=open_descriptor,
        close=close,
        dup=dup,
        dup2=dup2,
        write=write,
        writev=lambda fd, buffers: write(fd, b''.join(buffers)),
        pwrite=pwrite,
        pwritev=pwritev,
        ftruncate=ftruncate,
        truncate=truncate,
        posix_fallocate=posix_fallocate,
        fsync=fsync,
        fdatasync=fsync,
        sync=sync,
        rename=rename,
        replace=rename,
        remove=unlink,
        unlink=unlink,
        rmdir=rmdir,
        mkdir=mkdir,
        utime=utime,
        stat=stat,
        fstat=lambda fd: stat(fd),
        lstat=lambda path, *, dir_fd=None: stat(path, dir_fd=dir_fd, follow_symlinks=False),
    )
    return {**system_calls, real_fcntl: _fcntl}
