import os
import select

from kit import answer

source = os.dup(0)
data = b''
while True:
    if select.select([source], [], [], 0.01)[0]:
        data += os.read(source, 65536)
    *lines, data = data.split(b'\n')
    for line in lines:
        print(answer(line), flush=True)
