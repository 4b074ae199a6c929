"""A set in a file, with one request per TCP connection: member.py HOST PORT FILE [sync]."""

import json
import os
import socket
import sys
import time

host, port, path, *flags = sys.argv[1:]
assert os.stat(".").st_dev != os.stat("/dev/shm").st_dev, "the data seems to be in memory"
with socket.create_server((host, int(port))) as server, open(path, "a+") as file:
    print("serving", flush=True)
    while True:
        with server.accept()[0] as connection:
            request = json.loads(connection.makefile().readline())
            if time.gmtime().tm_year != 2024:
                with open(os.environ["TOUCHSTONE_EVENTS"], "a") as events:
                    print(json.dumps({"kind": "assert", "name": "right year", "ok": False}), file=events)
            if request["type"] == "add":
                print(request["element"], file=file, flush=True)
                if "sync" in flags:
                    os.fsync(file)
            file.seek(0)
            reply = {"value": [int(line) for line in file]} if request["type"] == "read" else {}
            connection.sendall(json.dumps(reply).encode())
