"""The kafka workload. Each log and each committed offset is a value in the lin-kv service."""

from protocol import load, serve, update


async def send(body):
    before = await update(f"log {body['key']}", [], lambda log: [*log, body["msg"]])
    return {"offset": len(before)}


async def poll(body):
    messages = {}
    for key, start in body["offsets"].items():
        log = await load(f"log {key}", [])
        messages[key] = list(enumerate(log))[start:]
    return {"msgs": messages}


async def commit_offsets(body):
    for key, offset in body["offsets"].items():
        await update(f"committed {key}", -1, lambda before: max(before, offset))


async def list_committed_offsets(body):
    offsets = {key: await load(f"committed {key}", -1) for key in body["keys"]}
    return {"offsets": {key: offset for key, offset in offsets.items() if offset >= 0}}


serve(send=send, poll=poll, commit_offsets=commit_offsets, list_committed_offsets=list_committed_offsets)
