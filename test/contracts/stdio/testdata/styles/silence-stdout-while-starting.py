import os

from kit import serve

saved = os.dup(1)
with open(os.devnull, 'w') as null:
    os.dup2(null.fileno(), 1)
print('not a message', flush=True)
os.dup2(saved, 1)
os.close(saved)
serve()
