"""A set on one member: installed-set.py HOST PORT."""

import json
import os
import socket
import sys

host, port = sys.argv[1:]
with socket.create_server((host, int(port))) as server, open("log", "a+") as log:
    log.seek(0)
    elements = {json.loads(line) for line in log if line.endswith("\n")}
    os.fsync(os.open(".", os.O_RDONLY))
    while True:
        with server.accept()[0] as connection:
            request = json.loads(connection.makefile().readline() or "{}")
            if request.get("type") == "add":
                elements.add(request["element"])
                print(json.dumps(request["element"]), file=log, flush=True)
                os.fsync(log)
            connection.sendall(json.dumps({"value": sorted(elements)} if request.get("type") == "read" else {}).encode())
