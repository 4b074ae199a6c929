"""Waits or works in the styles that the arguments name, after the seconds for which a wait lasts."""

import multiprocessing as mp
import os
import queue
import select
import socket
import sys
import threading
import time

mp.set_start_method("fork")  # The children use the closures and globals of this script.
SECONDS = float(sys.argv[1])
TURNS = 3000


def later(action, *args, kind=threading.Thread):
    kind(target=lambda: (time.sleep(SECONDS), action(*args))).start()


def until(condition):
    while not condition():
        pass


def succeeds(action, *args):
    try:
        action(*args)
        return True
    except (queue.Empty, BlockingIOError):
        return False


def in_parallel(kind, action, *args):
    workers = [kind(target=action, args=args) for _ in range(3)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()


def wait_flag():
    done = []
    later(done.append, 1)
    until(lambda: done)


def wait_threads():
    done = []
    later(done.append, 1)
    in_parallel(threading.Thread, until, lambda: done)


def wait_clock():
    end = time.time() + SECONDS
    until(lambda: time.time() > end)


def wait_elapsed():
    start = time.monotonic()
    until(lambda: time.monotonic() - start > SECONDS)


def wait_queue():
    inbox = queue.Queue()
    later(inbox.put, 1)
    until(lambda: succeeds(inbox.get_nowait))


def wait_queue_threads():
    inbox = queue.Queue()
    later(inbox.put, 1)
    in_parallel(threading.Thread, until, inbox.qsize)


def wait_process_queue():
    inbox = mp.Queue()
    later(inbox.put, 1, kind=mp.Process)
    until(lambda: not inbox.empty())


def wait_pipe():
    near, far = mp.Pipe()
    later(far.send, 1, kind=mp.Process)
    in_parallel(mp.Process, until, near.poll)


def wait_value():
    value = mp.Value("i", 0)
    later(setattr, value, "value", 1, kind=mp.Process)
    in_parallel(mp.Process, until, lambda: value.value)


def wait_manager():
    with mp.Manager() as manager:
        inbox = manager.Queue()
        later(inbox.put, 1, kind=mp.Process)
        in_parallel(mp.Process, until, lambda: not inbox.empty())


def wait_socket():
    near, far = socket.socketpair()
    near.setblocking(False)
    later(far.send, b"x")
    until(lambda: succeeds(near.recv, 1))


def wait_descriptor():
    near, far = os.pipe2(os.O_NONBLOCK)
    later(os.write, far, b"x")
    until(lambda: succeeds(os.read, near, 1))


def wait_select():
    near, far = os.pipe()
    later(os.write, far, b"x")
    until(lambda: select.select([near], [], [], 0)[0])


def wait_file():
    later(os.mkdir, "/run/tmp/done")
    until(lambda: os.path.exists("/run/tmp/done"))


def wait_server():
    listener, done = socket.create_server(("127.0.0.1", 0)), []
    client = socket.create_connection(listener.getsockname(), timeout=1)
    server = listener.accept()[0]

    def serve():
        while server.recv(1):
            server.send(b"y" if done else b"n")

    threading.Thread(target=serve).start()
    later(done.append, 1)
    until(lambda: client.send(b"?") and client.recv(1) == b"y")
    client.close()


def wait_beside_heartbeat():
    inbox = queue.Queue()

    def beat():
        for _ in range(int(SECONDS)):
            time.sleep(1)
            print(time.time(), file=sys.stderr)
        inbox.put(1)

    threading.Thread(target=beat).start()
    until(inbox.qsize)


def keep_heartbeat():
    near, far = socket.socketpair()
    near.settimeout(0.05)

    def beat():
        due = 0
        while True:
            if time.time() > due:
                due = time.time() + 0.003
                far.send(b"x")

    beater = mp.Process(target=beat)
    beater.start()
    end = time.time() + 5
    while time.time() < end:
        near.recv(1)
    beater.kill()


def work_equal_messages():
    with mp.Manager() as manager:
        inbox = manager.Queue()
        for _ in range(TURNS // 3):
            inbox.put(1)
        while not inbox.empty():
            inbox.get()


def work_ping_pong():
    near, far = socket.socketpair()

    def echo():
        while far.send(far.recv(1)) == 1:
            pass

    mp.Process(target=echo, daemon=True).start()
    for _ in range(TURNS // 100):
        for _ in range(100):
            near.send(b"x")
            near.recv(1)


def work_nested():
    """The outer loop counts only through numbers that an inner one has had."""
    for _ in range(30):
        for _ in range(30):
            for _ in range(10):
                os.stat("/")


def work_draining_slowly():
    """Only the pipe shows how far the outer loop has come."""
    near, far = os.pipe()
    os.write(far, bytes(40))
    os.close(far)
    while os.read(near, 1):
        for _ in range(30):
            for _ in range(10):
                os.stat("/")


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


def work_linked():
    head = None
    for _ in range(3 * TURNS):
        head = (head,)
    node = head
    while node:
        os.stat("/")
        node = node[0]


def work_with_clock():
    total = 0.0
    while total < 30 * TURNS:
        total += time.time() > 0


for name in sys.argv[2:]:
    began = time.monotonic()
    took = globals()[name]() or time.monotonic() - began
    print(name, took, file=sys.stderr)
print("1 Transfer 5")
