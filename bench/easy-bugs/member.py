"""A member that logs each update and pushes it to its peers. Arguments: name, host, port, workload, bug, and the peers' hosts."""

import json
import os
import queue
import socket
import socketserver
import sys
import threading
import time

name, host, port, workload, bug, *hosts = sys.argv[1:]
lock = threading.Lock()
outboxes = {peer: queue.Queue() for peer in hosts if peer != host}
log = open("log", "a+b", buffering=0)
os.fsync(os.open(".", os.O_RDONLY))
entries = {}


def apply(key, value):
    entries[f"{key}/{len(entries)}" if key in entries else key] = value


def enqueue(key, value):
    for outbox in outboxes.values():
        if bug != "overflow" or outbox.qsize() < 500:
            outbox.put({"type": "push", "key": key, "value": value})


def store(key, value):
    log.write(b"\n" + json.dumps([key, value]).encode())
    if bug != "no-sync":
        os.fsync(log.fileno())
    apply(key, value)


def recover():
    os.fsync(log.fileno())
    log.seek(0)
    for line in log.read().split(b"\n"):
        try:
            key, value = json.loads(line)
        except (ValueError, TypeError):
            continue  # A power loss has torn it.
        apply(key, value)
        if key.startswith(name) and workload != "ids" and bug != "no-resend":
            enqueue(key, value)


def push(peer, message):
    try:
        with socket.create_connection((peer, int(port)), timeout=1) as connection:
            connection.sendall(json.dumps(message).encode() + b"\n")
            return connection.recv(1) != b""
    except OSError:
        return False


def replicate(peer):
    while True:
        message = outboxes[peer].get()
        while not push(peer, message) and bug != "no-retry":
            time.sleep(0.5)


def answer(request):
    key = f"{name}-{len(entries)}"
    if request["type"] == "read":
        return {"value": (sum if workload == "counter" else list)(entries.values())}
    if request["type"] == "generate":
        store(key, 0)
        return {"id": key}
    if request["type"] == "add":
        store(key, request.get("element", request.get("delta")))
        enqueue(key, entries[key])
    elif request["key"] not in entries or bug == "applied-twice":
        store(request["key"], request["value"])
    return {}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        try:
            line = self.rfile.readline()
            if line.endswith(b"\n"):
                with lock:
                    reply = answer(json.loads(line))
                self.wfile.write(json.dumps(reply).encode())
        except OSError:
            pass


if bug != "no-recovery":
    recover()
for peer in outboxes:
    threading.Thread(target=replicate, args=(peer,), daemon=True).start()
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((host, int(port)), Handler).serve_forever()
