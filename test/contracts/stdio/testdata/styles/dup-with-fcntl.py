import fcntl
import os

from kit import serve

serve(out=os.fdopen(fcntl.fcntl(1, fcntl.F_DUPFD_CLOEXEC, 10), 'w'))
