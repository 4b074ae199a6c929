"""A key-value store. n1 executes all operations and copies each write to the other nodes.

With `localReads`, the other nodes answer reads from their copies, which may be stale.
"""

import json
import sys

PRIMARY = "n1"
FIELDS = {"read": ["key"], "write": ["key", "value"], "cas": ["key", "from", "to"]}
data = {}


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def execute(body):
    key = body["key"]
    if body["type"] == "read":
        return {"type": "read_ok", "value": data[key]} if key in data else {"type": "error", "code": 20}
    if body["type"] == "cas" and data.get(key) != body["from"]:
        return {"type": "error", "code": 22}
    data[key] = body["to"] if body["type"] == "cas" else body["value"]
    for peer in peers:
        send(peer, {"type": "copy", "key": key, "value": data[key]})
    return {"type": body["type"] + "_ok"}


def reply(request, body):
    send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        me, config = body["node_id"], body["config"]
        peers = [node for node in body["node_ids"] if node != me]
        reply(message, {"type": "init_ok"})
    elif body["type"] == "copy":
        data[body["key"]] = body["value"]
    elif body["type"] == "forward":
        send(message["src"], {"type": "done", "request": body["request"], "reply": execute(body["request"]["body"])})
    elif body["type"] == "done":
        reply(body["request"], body["reply"])
    elif body["type"] not in FIELDS:
        reply(message, {"type": "error", "code": 10})
    elif not all(isinstance(body.get(field), int) for field in FIELDS[body["type"]]):
        reply(message, {"type": "error", "code": 12})
    elif me == PRIMARY or (body["type"] == "read" and config["localReads"]):
        reply(message, execute(body))
    else:
        send(PRIMARY, {"type": "forward", "request": message})
