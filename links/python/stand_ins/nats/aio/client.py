"""A client whose publications and deliveries are frames of the lockstep protocol."""

import asyncio
import inspect
import logging
import os
from collections.abc import Awaitable, Callable
from typing import Any
from urllib.parse import ParseResult, urlparse

from touchstone_link import channel, event_loop, steps

from .. import errors
from .._options import require_usual_connection
from .._refusing import Refusing, refusing_getattr
from ..nuid import NUID
from .msg import Msg
from .subscription import DEFAULT_SUB_PENDING_BYTES_LIMIT, DEFAULT_SUB_PENDING_MSGS_LIMIT, Subscription

__version__ = '2.17.0'
__lang__ = 'python3'

Callback = Callable[[], Awaitable[None]]
ErrorCallback = Callable[[Exception], Awaitable[None]]

DEFAULT_FLUSH_TIMEOUT = 10
DEFAULT_DRAIN_TIMEOUT = 30

# nats-py makes the publisher wait when its buffer is full.
_MAX_UNSENT_FRAMES = 10_000
_ORDER_HEADERS = ('Ts-Seq', 'Ts-Seen')
# Room for the order headers and the lines around them.
_ORDER_BYTES = 64
_logger = logging.getLogger(__name__)
_subscriptions: list[Subscription] = []  # of all clients
_has_delivered = False


async def _log_error(error: Exception) -> None:
    _logger.error('nats: encountered error', exc_info=error)


def _dispatch_deliveries() -> None:
    """The first delivery waits for a subscription, as the harness resends it until then. A later one would be lost."""
    global _has_delivered
    while steps.deliveries:
        receivers = [each for each in _subscriptions if each._accepts_messages()]
        if not (receivers or _has_delivered):
            return
        number, data = steps.deliveries.popleft()
        reply = '' if _has_delivered else steps.broker['firstReply']
        _has_delivered = True
        for subscription in receivers:
            client = subscription._client
            client.stats['in_msgs'] += 1
            client.stats['in_bytes'] += len(data)
            headers = {'Ts-Delivery': number}
            subscription._receive(
                client.msg_class(
                    _client=client,
                    subject=subscription.subject,
                    reply=reply,
                    data=data,
                    headers=headers,
                    _sid=subscription._id,
                )
            )


def _is_plain_name(name: object) -> bool:
    """Whether this is one short token, which means nothing special to any client or broker."""
    return (
        isinstance(name, str) and name.isascii() and 0 < len(name) <= 200 and f'_{name}'.replace('-', '').isidentifier()
    )


def _format_claim(headers: dict[str, str], name: str) -> str:
    if name not in headers:
        return '-'
    text = headers[name].strip()
    return text if str.isdecimal(text) and text.isascii() and len(text) <= 10 else 'invalid'


def _format_order(headers: dict[str, str] | None, spare_bytes: int) -> str:
    """Returns the SEQ and SEEN arguments of a frame. Refuses headers that the broker may reject or act on."""
    if headers is None:
        return '- -'
    spare_bytes -= _ORDER_BYTES
    for name in headers:
        if name not in _ORDER_HEADERS:
            value = headers[name].strip()  # Like nats-py, this fails on a value that is not a string.
            if not _is_plain_name(name) or name.lower().startswith('nats-') or not isinstance(value, str):
                steps.refuse(f'publishes the header {name!r}')
            spare_bytes -= len(f'{name}: {value}\r\n'.encode())
    if spare_bytes < 0:
        steps.refuse("publishes a message whose headers may exceed the broker's max_payload")
    return f'{_format_claim(headers, "Ts-Seq")} {_format_claim(headers, "Ts-Seen")}'


class Client(Refusing):
    msg_class = Msg

    DISCONNECTED, CONNECTED, CLOSED, RECONNECTING, CONNECTING, DRAINING_SUBS, DRAINING_PUBS = range(7)

    # The simulated connection never fails.
    is_connecting = is_reconnecting = False
    last_error: Exception | None = None
    client_id = 1

    def __init__(self) -> None:
        self.max_payload = steps.broker['info']['max_payload'] if steps.broker else 0
        self._drain_timeout = DEFAULT_DRAIN_TIMEOUT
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
        *others: object,
        **options: Any,
    ) -> None:
        steps.uses_nats = True
        for callback in error_cb, disconnected_cb, closed_cb, discovered_server_cb, reconnected_cb:
            if callback and not inspect.iscoroutinefunction(callback):
                raise errors.InvalidCallbackTypeError
        if others:
            steps.refuse('passes connect() options without their names')
        require_usual_connection(servers, **options)
        self._drain_timeout = options.get('drain_timeout', DEFAULT_DRAIN_TIMEOUT)
        self._error_cb = error_cb or _log_error
        self._close_callbacks = [callback for callback in (disconnected_cb, closed_cb) if callback]
        await asyncio.sleep(0)
        self._status = Client.CONNECTED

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
        self._require_subscribable()
        if not self.is_connected:
            steps.refuse('subscribes before it has connected')
        if subject != os.environ['TOUCHSTONE_IN']:
            steps.refuse(f'subscribes to {subject!r}', 'a node may subscribe only to TOUCHSTONE_IN')
        if queue and (not _is_plain_name(queue) or queue == steps.broker['reservedQueue']):
            steps.refuse(f'joins the queue group {queue!r}')
        if len(_subscriptions) >= steps.broker['maxSubscriptions']:
            steps.refuse(f'subscribes more than {len(_subscriptions)} times')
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
        if self._status == Client.CLOSED:
            raise errors.ConnectionClosedError
        if self._status == Client.DRAINING_PUBS:
            raise errors.ConnectionDrainingError
        if self._status == Client.DISCONNECTED:
            raise errors.OutboundBufferLimitError
        prefix = self._frame_prefixes.get(subject) or self._route(subject)
        if len(payload) > self.max_payload:
            raise errors.MaxPayloadError
        if reply:
            steps.refuse('publishes with a reply subject')
        order = _format_order(headers, self.max_payload - len(payload))
        frame = channel.encode(f'{prefix} {order}'.encode(), payload)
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
            await asyncio.wait_for(drained, self._drain_timeout)
        except TimeoutError:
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
        return self.servers[0] if self.is_connected else None

    @property
    def servers(self) -> list[ParseResult]:
        return [urlparse(os.environ['TOUCHSTONE_NATS_URL'])]

    @property
    def discovered_servers(self) -> list[ParseResult]:
        return []

    @property
    def pending_data_size(self) -> int:
        return sum(map(len, self._unsent))

    def _route(self, subject: str) -> str:
        """Returns the words that start a frame for this subject."""
        out = os.environ['TOUCHSTONE_OUT'] + '.'
        if subject == os.environ['TOUCHSTONE_EVENTS']:
            prefix = 'event'
        elif isinstance(subject, str) and subject.startswith(out) and _is_plain_name(subject[len(out) :]):
            prefix = f'send {subject[len(out) :]}'
        else:
            steps.refuse(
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


__getattr__ = refusing_getattr(__name__)
