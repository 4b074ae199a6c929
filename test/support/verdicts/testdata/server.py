"""Issues IDs over TCP, one JSON line per request. Arguments: host, port, name, bug, and "joining" after a replacement."""

import itertools
import json
import os
import signal
import socketserver
import sys
import time

host, port, name, bug = sys.argv[1:5]
numbers = itertools.count()
requests = itertools.count()
if bug == "abort-on-join" and "joining" in sys.argv and not os.path.exists("tried"):
    open("tried", "w").close()
    os.abort()
if bug == "abort-on-stop":
    signal.signal(signal.SIGTERM, lambda *_: os.abort())
if bug == "raise-on-stop":
    signal.signal(signal.SIGTERM, lambda *_: open("missing"))


def log(line):
    os.write(1, f"{line}\n".encode())


def answer(request):
    if name == "n2" and bug == "errors":
        return {"error": "unknown", "text": "the database is corrupt"}
    if bug in ("no-lock", "brief-lock"):
        log("lock taken")
        time.sleep(0.2 if bug == "no-lock" else 0.0003)
        log("releasing the lock")
    if request["type"] == "print":
        log(request["line"])
    if request["type"] != "generate":
        return {"healthy": True}
    return {"id": next(numbers) if bug == "same-ids" else f"{name}-{time.time()}-{next(numbers)}"}


def ignores(request):
    if bug == "hang" or (bug == "hang-generate" and request["type"] == "generate"):
        return next(requests) >= 3
    if bug in ("skip", "lose") and request["type"] == "generate":
        number = next(requests)
        return number % 4 == 3 if bug == "skip" else number == 3
    return bug == "silent"


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            request = json.loads(line)
            if name != "n2" or not ignores(request):
                self.wfile.write(json.dumps(answer(request)).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((host, int(port)), Handler).serve_forever()
