"""A set on one member, which never syncs what it adds: set.py HOST PORT."""

import contextlib
import json
import os
import socket
import sys

log = os.open("set.log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
os.fsync(os.open(".", os.O_RDONLY))
text = open("set.log").read()
whole = text[: text.rfind("\n") + 1]
os.ftruncate(log, len(whole))
os.fsync(log)
elements = [int(line) for line in whole.split()]
server = socket.create_server((sys.argv[1], int(sys.argv[2])))
while True:
    with server.accept()[0] as peer, contextlib.suppress(OSError):
        line = peer.makefile().readline()
        if not line.endswith("\n"):
            continue
        request = json.loads(line)
        if request["type"] == "add":
            os.write(log, b"%d\n" % request["element"])
            elements.append(request["element"])
        peer.sendall(json.dumps({"value": elements} if request["type"] == "read" else {}).encode())
