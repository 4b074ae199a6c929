# A file that is dated explicitly keeps its time across a rename and a restart.
import fcntl
import os

from kit import DATA, serve

lease = os.path.join(DATA, 'lease')
if not os.path.exists(lease):
    with open(lease + '.new', 'w') as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        os.utime(file.fileno(), (1000, 1000))
        os.replace(file.name, lease)
        os.fsync(file)
assert os.stat(lease).st_mtime == 1000
serve()
