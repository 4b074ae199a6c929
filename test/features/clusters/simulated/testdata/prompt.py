"""Two peers with a prompt that share a lock, and never flush. argv: NAME HOST_OF_N1 PORT MODE"""

import os
import queue
import socket
import sys
import threading
import time

name, host, port, mode = sys.argv[1:]
assert sys.stdin.isatty() and sys.stdout.isatty()
events = open(os.environ["TOUCHSTONE_EVENTS"], "a") if mode == "buffered" else None
if name == "n1":
    time.sleep(0.2)
    listener = socket.create_server((host, int(port)))
    peer = listener.accept()[0]
    assert peer.recv(1) == b"!", "the first connection is not my peer's"
else:
    peer = socket.create_connection((host, int(port)))
    peer.sendall(b"!")
lock, grants = threading.Lock(), queue.Queue()


def say(line, file=sys.stdout):
    """Under PYTHONUNBUFFERED, print writes the newline separately, so another thread's line could come before it."""
    file.write(f"{line}\n")


def serve():
    for line in peer.makefile():
        say(f"got {line.strip()} from {'n2' if name == 'n1' else 'n1'}", file=sys.stderr)
        if line == "REQUEST\n":
            lock.acquire()
            send("GRANT")
        elif line == "RELEASE\n":
            lock.release()
        else:
            grants.put(line)


def send(message):
    say(f"sending {message}")
    peer.sendall(f"{message}\n".encode())


threading.Thread(target=serve, daemon=True).start()
while True:
    input("Command: ")
    if name == "n2":
        send("REQUEST")
        grants.get()
    elif mode != "careless":
        lock.acquire()
    say("Entering the critical section")
    time.sleep(0.3)
    say("Leaving the critical section")
    if name == "n2":
        send("RELEASE")
    elif mode != "careless":
        lock.release()
    say("Done")
