import os
import sys

from kit import DATA, serve

path = os.path.join(DATA, 'log')
os.dup2(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND), 2)
print('started', file=sys.stderr, flush=True)
assert 'started' in open(path).read()
serve()
