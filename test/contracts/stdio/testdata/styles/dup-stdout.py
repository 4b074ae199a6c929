# Keeps stdout for messages, and sends stray prints to stderr.
import os

from kit import serve

out = os.fdopen(os.dup(1), 'w')
os.dup2(2, 1)
print('not a message', flush=True)
serve(out=out)
