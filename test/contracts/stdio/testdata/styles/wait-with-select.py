import os
import select
import sys

from kit import answer

data = b''
while True:
    if select.select([sys.stdin], [], [], 0.01)[0]:
        data += os.read(0, 65536)
    *lines, data = data.split(b'\n')
    for line in lines:
        print(answer(line), flush=True)
