import json
import os
import sqlite3
import sys
import threading
import time

SELF = os.environ["TOUCHSTONE_NODE"]
state, output = threading.Lock(), threading.Lock()
path = ":memory:" if "race" in sys.argv else os.path.join(os.environ["TOUCHSTONE_DATA_DIR"], "counter.db")
db = sqlite3.connect(path, check_same_thread=False, isolation_level=None)
db.execute("pragma journal_mode = wal")
db.execute(f"pragma synchronous = {'normal' if 'no-sync' in sys.argv else 'full'}")
db.execute("create table if not exists additions (delta)")
sums = {SELF: db.execute("select coalesce(sum(delta), 0) from additions").fetchone()[0]}


def send(dest, **body):
    with output:
        print(json.dumps({"src": SELF, "dest": dest, "body": body}), flush=True)


def gossip(nodes):
    while True:
        time.sleep(0.5)
        for peer in nodes:
            if peer != SELF:
                send(peer, type="sum", value=sums[SELF])


def add(delta):
    with state:
        db.execute("insert into additions values (?)", [delta])
        sums[SELF] += delta


def add_with_race(delta):
    with state:
        earlier = sums[SELF]
    with state:
        sums[SELF] = earlier + delta


def handle(sender, body):
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        threading.Thread(target=gossip, args=[body["node_ids"]], daemon=True).start()
    elif body["type"] == "add":
        (add_with_race if "race" in sys.argv else add)(body["delta"])
    elif body["type"] == "read":
        with state:
            reply["value"] = sum(sums.values())
    else:
        with state:
            sums[sender] = max(sums.get(sender, 0), body["value"])
        return
    send(sender, **reply)


for line in sys.stdin:
    message = json.loads(line)
    threading.Thread(target=handle, args=[message["src"], message["body"]]).start()
