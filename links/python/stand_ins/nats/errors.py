"""The exceptions of nats-py, with the same hierarchy and messages. Most of them never occur in a simulation."""

import asyncio

from ._refusing import refusing_getattr


class Error(Exception):
    _message = ''

    def __str__(self) -> str:
        return f'nats: {self._message}' if self._message else super().__str__()


class TimeoutError(Error, asyncio.TimeoutError):
    _message = 'timeout'


class NoRespondersError(Error):
    _message = 'no responders available for request'


class StaleConnectionError(Error):
    _message = 'stale connection'


class OutboundBufferLimitError(Error):
    _message = 'outbound buffer limit exceeded'


class UnexpectedEOF(StaleConnectionError):
    _message = 'unexpected EOF'


class FlushTimeoutError(TimeoutError):
    _message = 'flush timeout'


class ConnectionClosedError(Error):
    _message = 'connection closed'


class SecureConnRequiredError(Error):
    _message = 'secure connection required'


class SecureConnWantedError(Error):
    _message = 'secure connection not available'


class SecureConnFailedError(Error):
    _message = 'secure connection failed'


class BadSubscriptionError(Error):
    _message = 'invalid subscription'


class BadSubjectError(Error):
    _message = 'invalid subject'


class BadHeaderError(Error):
    def __init__(self, key: str = '') -> None:
        self.key = key
        self._message = f'invalid header: {key!r}' if key else 'invalid header'


class SlowConsumerError(Error):
    def __init__(self, subject: str, reply: str, sid: int, sub: object) -> None:
        self.subject, self.reply, self.sid, self.sub = subject, reply, sid, sub
        self._message = f'slow consumer, messages dropped subject: {subject}, sid: {sid}, sub: {sub}'


class BadTimeoutError(Error):
    _message = 'timeout invalid'


class AuthorizationError(Error):
    _message = 'authorization failed'


class AuthenticationExpiredError(Error):
    _message = 'authentication expired'


class NoServersError(Error):
    _message = 'no servers available for connection'


class JsonParseError(Error):
    _message = 'connect message, json parse err'


class MaxPayloadError(Error):
    _message = 'maximum payload exceeded'


class DrainTimeoutError(TimeoutError):
    _message = 'draining connection timed out'


class ConnectionDrainingError(Error):
    _message = 'connection draining'


class ConnectionReconnectingError(Error):
    _message = 'connection reconnecting'


class InvalidUserCredentialsError(Error):
    _message = 'invalid user credentials'


class InvalidCallbackTypeError(Error):
    _message = 'callbacks must be coroutine functions'


class ProtocolError(Error):
    _message = 'protocol error'


class ServerNotInPoolError(Error):
    _message = 'selected server is not in the pool'


class NotJSMessageError(Error):
    _message = 'not a JetStream message'


class MsgAlreadyAckdError(Error):
    def __init__(self, msg: object = None) -> None:
        self._message = f'message was already acknowledged: {msg}'


__getattr__ = refusing_getattr(__name__)
