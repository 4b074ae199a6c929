"""A subscription, which is read through a callback, `messages` or `next_msg`."""

import asyncio
import inspect
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import TYPE_CHECKING

from .. import errors
from .._refusing import Refusing, refusing_getattr
from .msg import Msg

if TYPE_CHECKING:
    from .client import Client

DEFAULT_SUB_PENDING_MSGS_LIMIT = 512 * 1024
DEFAULT_SUB_PENDING_BYTES_LIMIT = 128 * 1024 * 1024


class Subscription(Refusing):
    def __init__(
        self,
        client: Client,
        sid: int,
        subject: str,
        queue: str,
        cb: Callable[[Msg], Awaitable[None]] | None,
        max_msgs: int,
        pending_msgs_limit: int,
        pending_bytes_limit: int,
    ) -> None:
        if cb and not (inspect.iscoroutinefunction(cb) or inspect.iscoroutinefunction(getattr(cb, 'func', None))):
            raise errors.Error('nats: must use coroutine for subscriptions')
        self.subject, self.queue = subject, queue
        self.delivered = self.pending_bytes = 0
        self._client, self._id, self._max_msgs = client, sid, max_msgs
        self._pending_bytes_limit = pending_bytes_limit
        self._pending: asyncio.Queue[Msg] = asyncio.Queue(pending_msgs_limit)
        self._is_closed = False
        self._stopped = asyncio.get_running_loop().create_future()
        self._callback_task = asyncio.create_task(self._run_callback(cb)) if cb else None
        self._next_msg_tasks: list[asyncio.Task[Msg]] = []

    @property
    def pending_msgs(self) -> int:
        return self._pending.qsize()

    @property
    def messages(self) -> AsyncIterator[Msg]:
        if self._callback_task:
            raise errors.Error('cannot iterate over messages with a non iteration subscription type')
        return _MessageIterator(self)

    async def next_msg(self, timeout: float | None = 1.0) -> Msg:
        if self._client.is_closed:
            raise errors.ConnectionClosedError
        if self._callback_task:
            raise errors.Error('nats: next_msg cannot be used in async subscriptions')
        task = asyncio.create_task(self._get_within(timeout))
        self._next_msg_tasks.append(task)
        try:
            message = await task
        except (TimeoutError, asyncio.CancelledError) as error:
            if self._client.is_closed:
                raise errors.ConnectionClosedError from None
            if isinstance(error, TimeoutError):
                raise errors.TimeoutError from None
            raise
        finally:
            self._next_msg_tasks.remove(task)
        return self._consume(message)

    async def unsubscribe(self, limit: int = 0) -> None:
        self._require_open()
        self._max_msgs = limit
        if limit == 0 or self._is_exhausted():
            self._stop()

    async def drain(self) -> None:
        self._require_open()
        await self._drain()

    async def _get_within(self, timeout: float | None) -> Msg:
        return await asyncio.wait_for(self._pending.get(), timeout)

    def _require_open(self) -> None:
        self._client._require_subscribable()
        if self._is_closed:
            raise errors.BadSubscriptionError

    def _accepts_messages(self) -> bool:
        return not (self._is_closed or 0 < self._max_msgs <= self.delivered)

    def _is_exhausted(self) -> bool:
        return 0 < self._max_msgs <= self.delivered and self._pending.empty()

    def _receive(self, message: Msg) -> None:
        self.delivered += 1
        size = len(message.data)
        if self._pending.full() or 0 < self._pending_bytes_limit <= self.pending_bytes + size:
            self._client._report_soon(errors.SlowConsumerError(self.subject, message.reply, self._id, self))
        else:
            self.pending_bytes += size
            self._pending.put_nowait(message)

    def _consume(self, message: Msg) -> Msg:
        self.pending_bytes -= len(message.data)
        self._pending.task_done()
        return message

    async def _run_callback(self, callback: Callable[[Msg], Awaitable[None]]) -> None:
        """Handles one message at a time. An exception goes to the client's error callback, and the next one follows."""
        try:
            while not self._is_exhausted():
                message = await self._pending.get()
                self.pending_bytes -= len(message.data)
                try:
                    await callback(message)
                except Exception as error:
                    await self._client._error_cb(error)
                finally:
                    self._pending.task_done()
        except asyncio.CancelledError:
            pass

    async def _drain(self) -> None:
        self._is_closed = True
        await self._client.flush()
        await self._pending.join()
        self._stop()

    def _stop(self) -> None:
        self._is_closed = True
        if self._callback_task:
            self._callback_task.cancel()
        if not self._stopped.done():
            self._stopped.set_result(None)


class _MessageIterator:
    def __init__(self, subscription: Subscription) -> None:
        self._subscription = subscription

    def __aiter__(self) -> _MessageIterator:
        return self

    async def __anext__(self) -> Msg:
        subscription = self._subscription
        if subscription._is_exhausted():
            raise StopAsyncIteration
        getter = asyncio.create_task(subscription._pending.get())
        try:
            await asyncio.wait([getter, subscription._stopped], return_when=asyncio.FIRST_COMPLETED)
            if getter.done():
                return subscription._consume(getter.result())
            raise StopAsyncIteration
        finally:
            getter.cancel()


__getattr__ = refusing_getattr(__name__)
