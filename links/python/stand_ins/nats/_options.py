"""The arguments of `connect` that the stand-in supports. Any other may be an error, which only nats-py can tell."""

import os
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

from touchstone_link import steps


def _is_number(value: object) -> bool:
    return isinstance(value, (int, float))


def _is_positive(value: Any) -> bool:
    return _is_number(value) and value > 0


def _is_boolean(value: object) -> bool:
    return isinstance(value, bool)


def _is_none(value: object) -> bool:
    return value is None


# Apart from `drain_timeout`, these do not affect a connection that never fails.
_SUPPORTED: dict[str, Callable[[Any], bool]] = {
    'name': lambda name: name is None or (isinstance(name, str) and len(name) <= 200),
    'token': _is_none,
    'tls': _is_none,
    'connect_timeout': _is_positive,
    'drain_timeout': _is_positive,
    'flush_timeout': lambda seconds: seconds is None or _is_positive(seconds),
    'ping_interval': _is_positive,
    'max_outstanding_pings': _is_positive,
    'flusher_queue_size': _is_positive,
    'pending_size': _is_positive,
    'allow_reconnect': _is_boolean,
    'max_reconnect_attempts': _is_number,
    'reconnect_time_wait': _is_number,
    'dont_randomize': _is_boolean,
    'no_echo': _is_boolean,
    'pedantic': _is_boolean,
    'verbose': _is_boolean,
}


def require_usual_connection(servers: object, user: Any = None, password: Any = None, **options: object) -> None:
    """Refuses a connection unless it has the address and the login that the node was given."""
    if not steps.broker:
        steps.refuse('connects to a NATS broker')
    for name, value in options.items():
        if name not in _SUPPORTED:
            steps.refuse(f'passes connect() the option {name!r}')
        if not _SUPPORTED[name](value):
            steps.refuse(f'passes connect() the option {name!r} with an unusual value')
    url = os.environ['TOUCHSTONE_NATS_URL']
    login = os.environ['TOUCHSTONE_NATS_USER'], os.environ['TOUCHSTONE_NATS_PASSWORD']
    address = urlsplit(url).netloc
    url_with_login = f'nats://{":".join(login)}@{address}'
    given = servers if isinstance(servers, list) and servers else [servers]
    if any(server not in (url, address, url_with_login) for server in given):
        steps.refuse('connects to an address other than TOUCHSTONE_NATS_URL')
    if user is None or password is None:
        is_known = all(server == url_with_login for server in given)
    else:
        is_known = tuple(part() if callable(part) else part for part in (user, password)) == login
    if not is_known:
        steps.refuse('does not log in with TOUCHSTONE_NATS_USER and TOUCHSTONE_NATS_PASSWORD')
