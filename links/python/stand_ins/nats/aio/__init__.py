"""The asyncio client."""

from .._refusing import refusing_getattr

__getattr__ = refusing_getattr(__name__)
