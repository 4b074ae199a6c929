import os
import selectors
import sys

from kit import answer

selector = selectors.DefaultSelector()
selector.register(sys.stdin, selectors.EVENT_READ)
data = b''
while True:
    if selector.select(0.01):
        data += os.read(0, 65536)
    *lines, data = data.split(b'\n')
    for line in lines:
        print(answer(line), flush=True)
