import os
import select

from kit import answer

poller = select.poll()
poller.register(0, select.POLLIN)
data = b''
while True:
    if poller.poll(10):
        data += os.read(0, 65536)
    *lines, data = data.split(b'\n')
    for line in lines:
        print(answer(line), flush=True)
