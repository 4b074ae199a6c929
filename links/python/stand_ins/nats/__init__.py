"""Stands in for nats-py in a simulation. It follows version 2.16, and covers core publish and subscribe."""

from __future__ import annotations

from typing import Any

from touchstone_link import steps

from .aio.client import Client as NATS

__all__ = ['NATS', 'connect']


async def connect(servers: str | list[str] = 'nats://localhost:4222', **options: Any) -> NATS:
    client = NATS()
    await client.connect(servers, **options)
    return client


def __getattr__(name: str) -> object:
    if name == 'js':
        steps.refuse_nats_service('uses JetStream')
    raise AttributeError(f"module 'nats' has no attribute {name!r}")
