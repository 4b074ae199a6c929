"""The broadcast workload. The messages are one value in the lin-kv service."""

from protocol import load, serve, update


async def topology(body):
    """A node that gossips would take its neighbors from here."""


async def broadcast(body):
    await update("messages", [], lambda messages: sorted({*messages, body["message"]}))


async def read(body):
    return {"messages": await load("messages", [])}


serve(topology=topology, broadcast=broadcast, read=read)
