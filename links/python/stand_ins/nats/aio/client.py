"""A client whose publications and deliveries are frames of the lockstep protocol."""

from __future__ import annotations

import asyncio
import inspect
import logging
import os
from collections.abc import Awaitable, Callable
from typing import Any, NoReturn
from urllib.parse import ParseResult, quote, urlparse

from touchstone_link import channel, event_loop, steps

from .. import errors
from ..nuid import NUID
from .msg import Msg
from .subscription import DEFAULT_SUB_PENDING_BYTES_LIMIT, DEFAULT_SUB_PENDING_MSGS_LIMIT, Subscription

__version__ = '2.16.0'

Callback = Callable[[], Awaitable[None]]
ErrorCallback = Callable[[Exception], Awaitable[None]]

DEFAULT_FLUSH_TIMEOUT = 10
DEFAULT_DRAIN_TIMEOUT = 30

# nats-py makes the publisher wait when its buffer is full.
_MAX_UNSENT_FRAMES = 10_000
_UNSIMULATED_ATTRIBUTES = ('client_ip', 'connected_server_version', 'force_reconnect', 'server_pool', 'set_server_pool')
_ORDER_HEADERS = ('Ts-Seq', 'Ts-Seen')
_SERVER_URL = urlparse('nats://simulator.invalid:4222')
_logger = logging.getLogger(__name__)
_subscriptions: list[Subscription] = []  # of all clients


async def _log_error(error: Exception) -> None:
    _logger.error('nats: encountered error', exc_info=error)


def _dispatch_deliveries() -> None:
    while steps.deliveries and (receivers := [each for each in _subscriptions if each._accepts_messages()]):
        number, data = steps.deliveries.popleft()
        for subscription in receivers:
            client = subscription._client
            client.stats['in_msgs'] += 1
            client.stats['in_bytes'] += len(data)
            headers = {'Ts-Delivery': number}
            subscription._receive(client.msg_class(client, subscription.subject, '', data, headers, subscription._id))


def _validate_subject(subject: str) -> None:
    if not subject or any(character in subject for character in ' \t\r\n'):
        raise errors.BadSubjectError


def _format_order(headers: dict[str, str] | None) -> str:
    """Returns the SEQ and SEEN arguments of a frame. Like nats-py, it fails on a value that is not a string."""
    if not headers:
        return '- -'
    seq, seen = headers.get('Ts-Seq', '-'), headers.get('Ts-Seen', '-')
    if str.isdecimal(seq) and str.isdecimal(seen) and (order := f'{seq} {seen}').isascii():
        return order
    return ' '.join(quote(headers[name].strip()) or 'empty' if name in headers else '-' for name in _ORDER_HEADERS)


class Client:
    msg_class = Msg

    DISCONNECTED, CONNECTED, CLOSED, RECONNECTING, CONNECTING, DRAINING_SUBS, DRAINING_PUBS = range(7)

    # The simulated connection never fails.
    is_connecting = is_reconnecting = False
    last_error: Exception | None = None
    client_id = 1
    max_payload = 8 * 1024 * 1024  # as on Touchstone's broker

    def __init__(self) -> None:
        self.options: dict[str, Any] = {}
        self.stats = dict.fromkeys(('in_msgs', 'out_msgs', 'in_bytes', 'out_bytes', 'reconnects', 'errors_received'), 0)
        self._status = Client.DISCONNECTED
        self._error_cb: ErrorCallback = _log_error
        self._close_callbacks: list[Callback] = []
        self._error_tasks: list[asyncio.Future[None]] = []
        self._frame_prefixes: dict[str, str] = {}  # by subject
        self._unsent: list[bytes] = []

    def __repr__(self) -> str:
        return f'<nats client v{__version__}>'

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def connect(
        self,
        servers: str | list[str] = 'nats://localhost:4222',
        error_cb: ErrorCallback | None = None,
        disconnected_cb: Callback | None = None,
        closed_cb: Callback | None = None,
        discovered_server_cb: Callback | None = None,
        reconnected_cb: Callback | None = None,
        **options: Any,
    ) -> None:
        """Connects to the simulator. Addresses, credentials and the options for reconnecting have no effect."""
        for callback in error_cb, disconnected_cb, closed_cb, discovered_server_cb, reconnected_cb:
            if callback and not inspect.iscoroutinefunction(callback):
                raise errors.InvalidCallbackTypeError
        self.options = {'drain_timeout': DEFAULT_DRAIN_TIMEOUT, **options}
        self._error_cb = error_cb or _log_error
        self._close_callbacks = [callback for callback in (disconnected_cb, closed_cb) if callback]
        await asyncio.sleep(0)
        self._status = Client.CONNECTED
        steps.uses_nats = True

    async def subscribe(
        self,
        subject: str,
        queue: str = '',
        cb: Callable[[Msg], Awaitable[None]] | None = None,
        future: asyncio.Future[Msg] | None = None,
        max_msgs: int = 0,
        pending_msgs_limit: int = DEFAULT_SUB_PENDING_MSGS_LIMIT,
        pending_bytes_limit: int = DEFAULT_SUB_PENDING_BYTES_LIMIT,
    ) -> Subscription:
        _validate_subject(subject)
        self._require_subscribable()
        if subject != os.environ['TOUCHSTONE_IN']:
            steps.refuse_nats_service(f'subscribes to {subject!r}', 'a node may subscribe only to TOUCHSTONE_IN')
        if future is not None:
            steps.refuse('subscribes with a future')
        if queue and any(other.queue == queue and other._accepts_messages() for other in _subscriptions):
            steps.refuse('shares its deliveries within a queue group')
        sid = len(_subscriptions) + 1
        subscription = Subscription(self, sid, subject, queue, cb, max_msgs, pending_msgs_limit, pending_bytes_limit)
        _subscriptions.append(subscription)
        event_loop.on_delivery = _dispatch_deliveries
        if steps.deliveries:
            asyncio.get_running_loop().call_soon(_dispatch_deliveries)
        return subscription

    async def publish(
        self, subject: str, payload: bytes = b'', reply: str = '', headers: dict[str, str] | None = None
    ) -> None:
        prefix = self._frame_prefixes.get(subject) or self._route(subject)
        if self._status == Client.CLOSED:
            raise errors.ConnectionClosedError
        if self._status == Client.DRAINING_PUBS:
            raise errors.ConnectionDrainingError
        if self._status == Client.DISCONNECTED:
            raise errors.OutboundBufferLimitError
        if len(payload) > self.max_payload:
            raise errors.MaxPayloadError
        if reply:
            steps.refuse('publishes with a reply subject')
        frame = channel.encode(f'{prefix} {_format_order(headers)}'.encode(), payload)
        self.stats['out_msgs'] += 1
        self.stats['out_bytes'] += len(payload)
        # nats-py only buffers here, and another task writes to the socket. So a publication leaves after whatever the
        # caller does before it next yields, such as a sync, and is lost if the process exits before that.
        if not self._unsent:
            asyncio.get_running_loop().call_soon(self._send_unsent)
        self._unsent.append(frame)
        if len(self._unsent) >= _MAX_UNSENT_FRAMES:
            await asyncio.sleep(0)

    async def flush(self, timeout: float = DEFAULT_FLUSH_TIMEOUT) -> None:
        if timeout <= 0:
            raise errors.BadTimeoutError
        if self.is_closed:
            raise errors.ConnectionClosedError
        self._send_unsent()
        await asyncio.sleep(0)

    async def rtt(self, timeout: float = DEFAULT_FLUSH_TIMEOUT) -> float:
        await self.flush(timeout)
        return 0.0

    async def drain(self) -> None:
        if self.is_draining:
            return
        if self.is_closed:
            raise errors.ConnectionClosedError
        drained = asyncio.gather(*(each._drain() for each in self._own_subscriptions() if not each._is_closed))
        self._status = Client.DRAINING_SUBS
        try:
            await asyncio.wait_for(drained, self.options['drain_timeout'])
        except asyncio.TimeoutError:
            await self._error_cb(errors.DrainTimeoutError())
        except asyncio.CancelledError:
            pass
        finally:
            self._status = Client.DRAINING_PUBS
            await self.close()

    async def close(self) -> None:
        if self.is_closed:
            return
        self._status = Client.CLOSED
        self._send_unsent()
        await asyncio.sleep(0)
        for subscription in self._own_subscriptions():
            subscription._stop()
            for task in subscription._next_msg_tasks:
                task.cancel()
        for callback in self._close_callbacks:
            await callback()

    def new_inbox(self) -> str:
        return f'_INBOX.{NUID().next().decode()}'

    def request(self, *_args: object, **_kwargs: object) -> NoReturn:
        steps.refuse_nats_service(
            'uses NATS request/reply', 'a node must publish to TOUCHSTONE_OUT and match replies by in_reply_to'
        )

    def jetstream(self, **_options: object) -> NoReturn:
        steps.refuse_nats_service('uses JetStream')

    jsm = jetstream

    @property
    def is_closed(self) -> bool:
        return self._status == Client.CLOSED

    @property
    def is_connected(self) -> bool:
        return self._status == Client.CONNECTED or self.is_draining

    @property
    def is_draining(self) -> bool:
        return self._status in (Client.DRAINING_SUBS, Client.DRAINING_PUBS)

    @property
    def is_draining_pubs(self) -> bool:
        return self._status == Client.DRAINING_PUBS

    @property
    def connected_url(self) -> ParseResult | None:
        return _SERVER_URL if self.is_connected else None

    @property
    def servers(self) -> list[ParseResult]:
        return [_SERVER_URL]

    @property
    def discovered_servers(self) -> list[ParseResult]:
        return []

    @property
    def pending_data_size(self) -> int:
        return sum(map(len, self._unsent))

    def __getattr__(self, name: str) -> object:
        if name in _UNSIMULATED_ATTRIBUTES:
            steps.refuse(f'uses Client.{name} of nats-py')
        raise AttributeError(f'{type(self).__name__!r} object has no attribute {name!r}')

    def _route(self, subject: str) -> str:
        """Returns the words that start a frame for this subject."""
        _validate_subject(subject)
        out = os.environ['TOUCHSTONE_OUT'] + '.'
        if subject == os.environ['TOUCHSTONE_EVENTS']:
            prefix = 'event'
        elif subject.startswith(out) and subject != out:
            prefix = f'send {quote(subject[len(out) :])}'
        else:
            steps.refuse_nats_service(
                f'publishes to {subject!r}', 'a node may publish only to TOUCHSTONE_OUT.<dest> and TOUCHSTONE_EVENTS'
            )
        self._frame_prefixes[subject] = prefix
        return prefix

    def _send_unsent(self) -> None:
        channel.queue(b''.join(self._unsent))
        self._unsent.clear()

    def _own_subscriptions(self) -> list[Subscription]:
        return [subscription for subscription in _subscriptions if subscription._client is self]

    def _require_subscribable(self) -> None:
        if self.is_closed:
            raise errors.ConnectionClosedError
        if self.is_draining:
            raise errors.ConnectionDrainingError

    def _report_soon(self, error: Exception) -> None:
        self._error_tasks.append(asyncio.ensure_future(self._error_cb(error), loop=asyncio.get_running_loop()))
