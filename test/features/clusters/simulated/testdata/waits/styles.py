"""Waits or works in the styles that the arguments name, after the seconds for which a wait lasts."""

import os
import queue
import select
import sys
import threading
import time

SECONDS = float(sys.argv[1])
TURNS = 3000


def later(action, *args):
    threading.Thread(target=lambda: (time.sleep(SECONDS), action(*args))).start()


def until(condition):
    while not condition():
        pass


def wait_flag():
    done = []
    later(done.append, 1)
    until(lambda: done)


def wait_clock():
    end = time.time() + SECONDS
    until(lambda: time.time() > end)


def wait_select():
    near, far = os.pipe()
    later(os.write, far, b"x")
    until(lambda: select.select([near], [], [], 0)[0])


def work_after_waits():
    """Reports only the time of the work, which counts through the same numbers each time."""
    inbox, total = queue.Queue(), 0
    for _ in range(10):
        later(inbox.put, 1)
        until(inbox.qsize)
        began, turns = time.monotonic(), 0
        while turns < 200:
            os.stat("/")
            turns += 1
        total += time.monotonic() - began
        inbox.get()
    return total


def work_draining():
    near, far = os.pipe()
    os.write(far, bytes(3 * TURNS))
    os.close(far)
    while os.read(near, 1):
        pass


for name in sys.argv[2:]:
    began = time.monotonic()
    took = globals()[name]() or time.monotonic() - began
    print(name, took, file=sys.stderr)
print("1 Transfer 5")
