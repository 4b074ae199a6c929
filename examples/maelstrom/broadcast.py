#!/usr/bin/env python3
"""The broadcast workload with threads: one for each request, and one that gossips to the suggested neighbors."""

import json
import sys
import threading
import time

GOSSIP_SECONDS = 0.1

lock = threading.Lock()
node_id = None
messages = set()
# For each neighbor, the messages that it has not acknowledged.
unacknowledged = {}


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def learn(new, sender):
    for neighbor, queue in unacknowledged.items():
        if neighbor != sender:
            queue.update(set(new) - messages)
    messages.update(new)


def handle(src, body):
    global node_id
    kind = body["type"]
    fields = {}
    with lock:
        if kind == "init":
            node_id = body["node_id"]
        elif kind == "topology":
            unacknowledged.update({neighbor: set(messages) for neighbor in body["topology"][node_id]})
        elif kind == "broadcast":
            learn([body["message"]], src)
        elif kind == "read":
            fields = {"messages": sorted(messages)}
        elif kind == "gossip":
            learn(body["messages"], src)
            send(src, {"type": "received", "messages": body["messages"]})
        elif kind == "received":
            unacknowledged.get(src, set()).difference_update(body["messages"])
        if "msg_id" in body:
            send(src, {"type": f"{kind}_ok", "in_reply_to": body["msg_id"], **fields})


def gossip():
    while True:
        time.sleep(GOSSIP_SECONDS)
        with lock:
            for neighbor, queue in unacknowledged.items():
                if queue:
                    send(neighbor, {"type": "gossip", "messages": sorted(queue)})


threading.Thread(target=gossip, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    threading.Thread(target=handle, args=(message["src"], message["body"])).start()
