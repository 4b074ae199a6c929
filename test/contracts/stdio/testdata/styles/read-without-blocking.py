import os
import time

from kit import answer

os.set_blocking(0, False)
data = b''
while True:
    try:
        data += os.read(0, 50)
    except BlockingIOError:
        time.sleep(0.001)
    *lines, data = data.split(b'\n')
    for line in lines:
        os.write(1, answer(line).encode() + b'\n')
