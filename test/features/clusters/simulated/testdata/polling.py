"""Polls in every style for two seconds. It is a whole program for an input that has one refused Send."""
import multiprocessing as mp
import queue
import threading
import time

mp.set_start_method("fork")  # The children use the closures and globals of this script.
flag = False


def later(kind, action):
    kind(target=lambda: (time.sleep(2), action())).start()


later(threading.Thread, lambda: globals().update(flag=True))
while not flag:
    pass
for kind, event, items in (threading.Thread, threading.Event(), queue.Queue()), (mp.Process, mp.Event(), mp.Queue()):
    later(kind, event.set)
    while not event.is_set():
        pass
    later(kind, lambda: items.put(1))
    while items.empty():
        pass
value = mp.Value("i", 0)
later(mp.Process, lambda: setattr(value, "value", 1))
while value.value == 0:
    pass
end = time.time() + 2
while time.time() < end:
    pass
print("ERR_SEND")
