"""The g-counter and pn-counter workloads. The counter is one value in the lin-kv service."""

from protocol import load, serve, update


async def add(body):
    await update("counter", 0, lambda value: value + body["delta"])


async def read(body):
    return {"value": await load("counter", 0)}


serve(add=add, read=read)
