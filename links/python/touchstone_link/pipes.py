"""asyncio's transports for stdin and stdout."""

import asyncio
from typing import Any

from . import disk, stdin, streams

# asyncio's own limit on one read.
_MAX_READ_BYTES = 256 * 1024


class _Pipe(asyncio.BaseTransport):
    def __init__(self, loop: asyncio.AbstractEventLoop, pipe: Any, protocol: Any) -> None:
        super().__init__({'pipe': pipe})
        self._loop, self._protocol, self._is_closing = loop, protocol, False
        self._fd = streams.descriptor_of(pipe)
        protocol.connection_made(self)

    def get_protocol(self) -> Any:
        return self._protocol

    def set_protocol(self, protocol: asyncio.BaseProtocol) -> None:
        self._protocol = protocol

    def is_closing(self) -> bool:
        return self._is_closing

    def close(self) -> None:
        if not self._is_closing and not self._loop.is_closed():
            self._loop.call_soon(self._protocol.connection_lost, None)
        self._is_closing = True


class ReadPipe(_Pipe, asyncio.ReadTransport):
    def __init__(self, loop: asyncio.AbstractEventLoop, pipe: Any, protocol: Any) -> None:
        self._is_reading = True
        loop.add_reader(pipe, self._read)
        super().__init__(loop, pipe, protocol)

    def is_reading(self) -> bool:
        return self._is_reading

    def pause_reading(self) -> None:
        self._is_reading = False
        self._loop.remove_reader(self._fd)

    def resume_reading(self) -> None:
        if not self._is_closing:
            self._is_reading = True
            self._loop.add_reader(self._fd, self._read)

    def close(self) -> None:
        self.pause_reading()
        super().close()

    def _read(self) -> None:
        if data := stdin.take(_MAX_READ_BYTES):
            self._protocol.data_received(data)


class WritePipe(_Pipe, asyncio.WriteTransport):
    """The simulator takes all output at once, so nothing is ever buffered."""

    def write(self, data: Any) -> None:
        if not self._is_closing:
            disk.write(self._fd, data)

    def get_write_buffer_size(self) -> int:
        return 0

    def get_write_buffer_limits(self) -> tuple[int, int]:
        return 0, 0

    def set_write_buffer_limits(self, high: int | None = None, low: int | None = None) -> None:
        pass

    def can_write_eof(self) -> bool:
        return True

    def write_eof(self) -> None:
        self.close()

    def abort(self) -> None:
        self.close()
