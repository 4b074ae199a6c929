import os
import pathlib
import time

from kit import DATA, serve

path = pathlib.Path(DATA, f'stamp-{time.time()}')
for change in path.touch, path.touch, lambda: path.write_text('x'):
    time.sleep(0.05)
    before = time.time()
    change()
    status = path.stat()
    assert all(before - 0.02 < moment < time.time() + 0.02 for moment in (status.st_mtime, status.st_ctime))
assert all(entry.stat().st_mtime < time.time() + 0.02 for entry in os.scandir(DATA))
assert os.stat(DATA).st_mtime < time.time()
serve()
