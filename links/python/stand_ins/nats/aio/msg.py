"""A received message."""

from dataclasses import dataclass

from touchstone_link import steps

from .. import errors
from .._refusing import RefusedClassAttribute, Refusing, refusing_getattr


@dataclass
class Msg(Refusing):
    _client: object
    subject: str = ''
    reply: str = ''
    data: bytes = b''
    headers: dict[str, str] | None = None
    _sid: int | None = None

    Ack = RefusedClassAttribute()
    Metadata = RefusedClassAttribute()

    @property
    def header(self) -> dict[str, str] | None:
        return self.headers

    @property
    def sid(self) -> int:
        if self._sid is None:
            raise errors.Error('sid not set')
        return self._sid

    async def respond(self, data: bytes) -> None:
        if self.reply:
            steps.refuse('publishes to a NATS reply subject')
        raise errors.Error('no reply subject available')


__getattr__ = refusing_getattr(__name__)
