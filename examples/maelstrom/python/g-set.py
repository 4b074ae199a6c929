"""The g-set workload. The set is one value in the lin-kv service."""

from protocol import load, serve, update


async def add(body):
    await update("elements", [], lambda elements: sorted({*elements, body["element"]}))


async def read(body):
    return {"value": await load("elements", [])}


serve(add=add, read=read)
