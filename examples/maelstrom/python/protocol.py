"""Maelstrom's protocol: one JSON message per line on stdin and stdout. Log to stderr."""

import asyncio
import itertools
import json
import sys

# Error codes.
TIMEOUT = 0
NOT_SUPPORTED = 10
KEY_MISSING = 20
PRECONDITION_FAILED = 22

RPC_TIMEOUT_SECONDS = 1

node_id = None
_msg_ids = itertools.count(1)
_pending = {}


class RpcError(Exception):
    def __init__(self, code, text):
        super().__init__(text)
        self.code = code


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


async def rpc(dest, body):
    """Returns the body of the reply. Raises RpcError on an error reply or a timeout."""
    msg_id = next(_msg_ids)
    _pending[msg_id] = asyncio.Queue()
    send(dest, {**body, "msg_id": msg_id})
    try:
        reply = await asyncio.wait_for(_pending[msg_id].get(), RPC_TIMEOUT_SECONDS)
    except asyncio.TimeoutError:
        raise RpcError(TIMEOUT, "timeout") from None
    finally:
        del _pending[msg_id]
    if reply["type"] == "error":
        raise RpcError(reply["code"], reply.get("text", ""))
    return reply


async def load(key, initial):
    """Reads a value from the lin-kv service."""
    try:
        reply = await rpc("lin-kv", {"type": "read", "key": key})
        return reply["value"]
    except RpcError as error:
        if error.code != KEY_MISSING:
            raise
        return initial


async def update(key, initial, change):
    """Replaces a value in the lin-kv service atomically, and returns the old one."""
    while True:
        old = await load(key, initial)
        cas = {"type": "cas", "key": key, "from": old, "to": change(old), "create_if_not_exists": True}
        try:
            await rpc("lin-kv", cas)
            return old
        except RpcError as error:
            if error.code != PRECONDITION_FAILED:
                raise


def serve(**handlers):
    """Serves requests. A handler gets the body, and returns the fields of the reply or raises RpcError."""
    asyncio.run(_read_messages({"init": _init, **handlers}))


async def _init(body):
    global node_id
    node_id = body["node_id"]


async def _read_messages(handlers):
    tasks = set()  # The event loop keeps only weak references.
    while line := await asyncio.to_thread(sys.stdin.readline):
        message = json.loads(line)
        body = message["body"]
        if "in_reply_to" not in body:
            task = asyncio.create_task(_handle(handlers, message["src"], body))
            tasks.add(task)
            task.add_done_callback(tasks.discard)
        elif body["in_reply_to"] in _pending:
            _pending[body["in_reply_to"]].put_nowait(body)


async def _handle(handlers, src, body):
    kind = body["type"]
    try:
        if kind not in handlers:
            raise RpcError(NOT_SUPPORTED, f"unknown request {kind}")
        fields = await handlers[kind](body) or {}
        reply = {**fields, "type": f"{kind}_ok"}
    except RpcError as error:
        reply = {"type": "error", "code": error.code, "text": str(error)}
    if "msg_id" in body:
        send(src, {**reply, "in_reply_to": body["msg_id"]})
