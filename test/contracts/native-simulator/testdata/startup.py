"""A member with much state from before its first socket: startup.py HOST PORT [dated]. Its reads show that state."""

import json
import os
import random
import select
import signal
import socket
import sys
import threading
import time

host, port, *flags = sys.argv[1:]
started = int(time.time()) if "dated" in flags else 0
source = open(__file__, "rb", buffering=0)
source.read(5)
reader, writer = os.pipe()
os.write(writer, b"queued")
poller = select.epoll()
poller.register(reader, select.EPOLLIN)
signals = []
signal.signal(signal.SIGUSR1, lambda number, _: signals.append(number))
go, hashes = threading.Event(), []
thread = threading.Thread(target=lambda: go.wait() and hashes.append(hash("text")))
thread.start()
with socket.create_server((host, int(port))) as server:
    go.set()
    thread.join()
    os.kill(os.getpid(), signal.SIGUSR1)
    assert (source.read(6), len(poller.poll(0)), os.read(reader, 99)) == (b"member", 1, b"queued")
    assert signals and time.gmtime().tm_year == 2024
    state = [started, os.getpid(), random.randrange(10**9), hashes[0] % 10**9, int(time.monotonic() * 1e6)]
    while True:
        with server.accept()[0] as connection:
            connection.makefile().readline()
            connection.sendall(json.dumps({"value": state}).encode())
