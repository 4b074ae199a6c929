"""The echo workload."""

from protocol import serve


async def echo(body):
    return {"echo": body["echo"]}


serve(echo=echo)
