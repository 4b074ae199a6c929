"""The lin-kv workload. The node passes every request on to the lin-kv service."""

from protocol import rpc, serve


async def read(body):
    reply = await rpc("lin-kv", body)
    return {"value": reply["value"]}


async def forward(body):
    await rpc("lin-kv", body)


serve(read=read, write=forward, cas=forward)
