"""A member with much state from before its first socket: startup.py HOST PORT [FLAG...]. Its reads show that state.

It avoids ctypes, because some builds of libffi read /proc/self/status, which ends a start-up.
"""

import contextlib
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
if "probes" in flags:
    # As libraries do while they are imported.
    print("loading", os.listdir("."), open("settings").read(), flush=True)
    os.chdir("/usr")
    with socket.socket(socket.AF_INET) as probe:
        probe.bind(("127.0.0.1", 0))
    with socket.socket(socket.AF_UNIX) as probe:
        probe.connect_ex("/no/such/socket")
    with contextlib.suppress(FileNotFoundError):
        os.statvfs("/no/such/folder")
    pair = socket.socketpair()
    edges, counter = select.epoll(), os.eventfd(1)
    edges.register(counter, select.EPOLLIN | select.EPOLLET)
    assert len(edges.poll(0)) == 1
started = int(time.time() * 1000) % 10**9 if "dated" in flags else 0
if "unsaved" in flags:
    signal.sigpending()
inode = os.stat("/usr/bin/env").st_ino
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
    assert "probes" not in flags or (edges.poll(0), os.getcwd()) == ([], "/usr")
    assert os.stat("/usr/bin/env").st_ino == inode
    assert signals and time.gmtime().tm_year == 2024
    state = [started, os.getpid(), random.randrange(10**9), hashes[0] % 10**9, int(time.monotonic() * 1e6)]
    while True:
        with server.accept()[0] as connection:
            connection.makefile().readline()
            connection.sendall(json.dumps({"value": state}).encode())
