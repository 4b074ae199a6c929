"""Unique identifiers in the format of nats-py's."""

import secrets
import string

from ._refusing import Refusing, refusing_getattr

_DIGITS = (string.digits + string.ascii_uppercase + string.ascii_lowercase).encode()


class NUID(Refusing):
    def next(self) -> bytearray:
        return bytearray(secrets.choice(_DIGITS) for _ in range(22))


__getattr__ = refusing_getattr(__name__)
