# Waits until the lock file of an earlier incarnation is old enough.
import os
import time

from kit import DATA, serve

lock = os.path.join(DATA, 'lock')
while os.path.exists(lock) and time.time() - os.path.getmtime(lock) < 0.1:
    time.sleep(0.02)
with open(lock, 'w') as file:
    os.fsync(file)
serve()
