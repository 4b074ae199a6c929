"""Loops that wait, work or calibrate. Each asserts how much virtual time it took, and logs what must repeat."""

import hashlib
import mmap
import os
import queue
import random
import sys
import threading
import time


def later(seconds, action, *args):
    threading.Timer(seconds, action, args).start()


def tuples():
    requests = [(1, 2), (2, 1)]
    later(3, requests.pop, 0)
    while sorted(requests)[0] != (2, 1):
        continue


def empty_queue():
    inbox = queue.Queue()
    later(0.2, inbox.put, 1)
    while inbox.empty():
        pass


def counting():
    done, turns = [], 0
    later(0.05, done.append, 1)
    while not done:
        turns += 1
    return turns


def counting_for_process():
    flag, turns = mmap.mmap(-1, 1), 0
    if os.fork() == 0:
        time.sleep(0.05)
        flag[0] = 1
        os._exit(0)
    while not flag[0]:
        turns += 1
    return turns


def taking_turns():
    state = {"turn": 0}

    def take(turn):
        while state["turn"] != turn:
            pass
        state["turn"] += 1

    for turn in (2, 1):
        later(0, take, turn)
    later(0.5, take, 0)
    take(3)


def work_after_wait():
    """Work that was taken for waiting would last for many seconds."""
    done = []
    later(0.5, done.append, 1)
    while not done:
        pass
    for _ in range(30):
        for _ in range(20000):
            pass
    nonces = random.Random(1)
    while nonces.random() > 1e-5:
        pass


def calibrate(work, cost):
    while True:
        start = time.perf_counter()
        work(cost)
        if time.perf_counter() - start >= 0.002:
            return cost
        cost *= 2


def hash_in_c():
    return calibrate(lambda cost: hashlib.pbkdf2_hmac("sha256", b"password", b"salt", cost), 100)


def hash_in_python():
    return calibrate(lambda cost: [hashlib.sha256(b"x").digest() for _ in range(cost)], 1)


threading.Thread(target=threading.Event().wait, daemon=True).start()
WAITS = {tuples: 3, empty_queue: 0.2, counting: 0.05, counting_for_process: 0.05, taking_turns: 0.5, work_after_wait: 0.5}
for loop in [*WAITS, hash_in_c, hash_in_python]:
    began = time.monotonic()
    result = loop()
    took = time.monotonic() - began
    print(loop.__name__, result, took, file=sys.stderr)
    assert 0 <= took - WAITS.get(loop, 0) < 0.5
print("1 Transfer 5")
