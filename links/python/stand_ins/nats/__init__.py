"""Stands in for nats-py in a simulation. It follows version 2.17. See simulated-broker.ts for what it covers."""

from typing import Any

from ._refusing import refusing_getattr
from .aio.client import Client as NATS

__all__ = ['NATS', 'connect']


async def connect(servers: str | list[str] = 'nats://localhost:4222', **options: Any) -> NATS:
    client = NATS()
    await client.connect(servers, **options)
    return client


__getattr__ = refusing_getattr(__name__)
