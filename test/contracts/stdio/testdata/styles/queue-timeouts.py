import queue
import time

from kit import serve

for empty in queue.SimpleQueue(), queue.Queue():
    start = time.monotonic()
    try:
        empty.get(timeout=0.05)
    except queue.Empty:
        assert time.monotonic() - start > 0.04
serve()
